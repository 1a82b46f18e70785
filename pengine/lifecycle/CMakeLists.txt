component(pengine_lifecycle DIRECTORIES . USES pengine_placement)
