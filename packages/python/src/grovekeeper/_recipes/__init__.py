"""The recipes, which run on the background loop and use the client's main session."""
