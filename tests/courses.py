"""Write a teacher's table of contents."""

import yaml


def course_file(folder, *weeks, caption="Week {}", **meta):
    """Write a course and return its path. Each week is a string of chapters, such as "background tools"."""
    parts = [
        {"caption": caption.format(number), "chapters": [{"file": f"chapters/{name}"} for name in week.split()]}
        for number, week in enumerate(weeks, 1)
    ]
    path = folder / "course.yml"
    path.write_text(yaml.safe_dump({"format": "jb-book", "root": "book/index", "parts": parts, "meta": meta}), "utf-8")
    return path
