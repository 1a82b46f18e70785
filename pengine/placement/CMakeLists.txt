# The node and the role of every instance.
component(pengine_placement DIRECTORIES . USES pengine_observed)
