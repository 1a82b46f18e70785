"""Special clusters in namespaces, and the means to set them up and read their state."""
