# Batched otherwise, GCC 12 reports overflows in recorder.cc that cannot happen.
compile_apart(announcements.cc companions.cc)
component(pengine_observed DIRECTORIES . USES pengine_config)
