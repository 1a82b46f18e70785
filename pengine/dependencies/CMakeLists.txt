component(pengine_dependencies DIRECTORIES . USES pengine_lifecycle)
