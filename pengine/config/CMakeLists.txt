component(pengine_config DIRECTORIES . USES pengine_score LINKS OpenSSL::Crypto)
