"""The cluster on which rolls and drills are tried."""
