"""The benchmarks of tool calls: Home Assistant's leaderboard, and BFCL."""
