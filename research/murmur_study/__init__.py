"""Measures networks of small models beside conventional distributed inference."""
