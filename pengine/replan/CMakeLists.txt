component(pengine_replan DIRECTORIES . USES pengine_graph)
