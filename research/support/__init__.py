"""The libraries of the research commands, by subject. Nodes, hosts and links are in testbed."""
