"""Questions about documents and tables, the systems that answer them, and their marks."""
