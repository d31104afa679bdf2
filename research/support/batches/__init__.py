"""Sends batches and times them."""
