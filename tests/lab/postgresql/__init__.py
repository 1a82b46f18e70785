"""Clusters that run real PostgreSQL servers under ocf:systole:PostgreSQL."""
