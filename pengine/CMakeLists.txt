# The scheduler (docs/design/scheduler.md). Each stage is a component in its own directory.
component(pengine_score SOURCES score.cc USES base cib LINKS PkgConfig::PUGIXML)
subdirectories(config observed placement lifecycle dependencies graph replan)

add_library(pengine INTERFACE)
target_link_libraries(pengine INTERFACE pengine_score)
