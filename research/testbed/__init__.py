"""Nodes, hosts, links and statistics for the scripts and the study. It needs only the standard library."""
