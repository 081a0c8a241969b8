"""The questions of the homework sheets and exams, with their marking schemes. `tools.teach` prints them."""
