"""Virtual machines and Debian roots, and the ways in which Systole is installed on them."""
