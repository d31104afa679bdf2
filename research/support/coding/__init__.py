"""Small edits for coding agents, and the raw texts of the model that attempts them."""
