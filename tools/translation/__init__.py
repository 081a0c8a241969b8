"""Build the Chinese edition. The command that translators use is `tools.translate`.

`segments` splits a page into translatable segments, `catalogue` reads, writes and checks the `.po` files, `build`
produces the translated pages, `contents` translates an edition's captions and lists, `marks` labels what is still in
English, `boards` and `calculator` find text that no notebook stores, and `kernel` translates a kernel's output.
"""
