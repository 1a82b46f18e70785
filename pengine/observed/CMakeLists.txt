component(pengine_observed DIRECTORIES . USES pengine_config)
