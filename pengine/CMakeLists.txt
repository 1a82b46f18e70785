# The scheduler (docs/design/scheduler.md). Each stage is a component in its own directory.
component(pengine_score SOURCES score.cc USES base cib LINKS PkgConfig::PUGIXML)
subdirectories(config observed verify placement lifecycle dependencies graph replan)

# The pipeline of the stages, and the analyses that run it.
compile_apart(analysis/explain_test.cc analysis/root_cause_test.cc migration_test.cc bad_input_test.cc options_test.cc
              incidents_test.cc colocation_loops_test.cc rights/write_rights_test.cc)
component(pengine
  SOURCES schedule.cc
  TESTS bad_input_test.cc colocation_loops_test.cc incidents_test.cc migration_test.cc options_test.cc pengine_test.cc properties_test.cc
        roles_test.cc timing_test.cc
  DIRECTORIES analysis analysis/prediction analysis/standby analysis/verdict analysis/vrrp rights
  USES pengine_graph $<TARGET_NAME_IF_EXISTS:pengine_replan>)

fuzzer(schedule_fuzz SOURCES schedule_fuzz.cc USES report)
if(TARGET pengine_test)
  target_link_libraries(pengine_test PRIVATE report properties)
endif()
