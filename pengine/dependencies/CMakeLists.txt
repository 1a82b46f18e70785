component(pengine_dependencies DIRECTORIES . USES pengine_lifecycle)
if(TARGET pengine_dependencies_test)
  target_link_libraries(pengine_dependencies_test PRIVATE pengine_graph)
endif()
