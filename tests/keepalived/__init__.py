"""An imported pair beside Debian's keepalived: ./dev test keepalived."""
