"""Reads and writes recorded answers, and fetches published ones."""
