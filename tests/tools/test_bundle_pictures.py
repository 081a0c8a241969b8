"""The book can be built even if the puzzles' pictures couldn't be downloaded."""

from tools import bundle_pictures


def test_without_the_pictures_the_style_sheet_is_empty_and_the_build_says_why(tmp_path, capsys):
    bundle_pictures.fetch_pictures(tmp_path / "pictures.css", {})
    assert (tmp_path / "pictures.css").read_text() == ""
    assert "line icons" in capsys.readouterr().out


def test_a_failed_download_keeps_the_pictures_from_an_earlier_build(tmp_path):
    sheet = tmp_path / "pictures.css"
    sheet.write_text("/* an earlier build */")
    bundle_pictures.fetch_pictures(sheet, {})
    assert sheet.read_text() == "/* an earlier build */"
