"""Nodes, hosts, links and statistics for bench/ and study/. It needs only the standard library."""
