# The adapter for cluster-glue's plugins. It runs their programs and links none of their libraries (GPL).
component(fence_glue SOURCES call.cc metadata.cc TESTS glue_test.cc USES base LINKS PkgConfig::PUGIXML)
program(systole-fence-glue SOURCES glue_main.cc USES fence_glue)
add_dependencies(programs systole-fence-glue)
