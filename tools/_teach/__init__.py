"""The question sheets that `tools.teach` generates."""
