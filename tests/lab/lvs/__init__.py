"""Load balancers in guests, with their real servers and clients."""
