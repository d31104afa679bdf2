"""Nodes, hosts, links and statistics for all of research/. It needs only the standard library."""
