"""The clients of the web console, and the judges of its answers."""
