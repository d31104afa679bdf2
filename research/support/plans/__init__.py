"""The questions, trials and scores with which plans are compared."""
