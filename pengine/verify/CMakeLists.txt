# The plan verifier. It must not use the stages that make a plan.
component(pengine_verify DIRECTORIES . USES pengine_observed)
if(TARGET pengine_verify_test)
  target_link_libraries(pengine_verify_test PRIVATE pengine)
endif()
