"""Power devices, their cabling, and the observer that tells whether fencing has prevented a second copy."""
