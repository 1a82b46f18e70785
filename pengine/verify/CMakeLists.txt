# The plan verifier. It must not use the stages that make a plan.
component(pengine_verify DIRECTORIES . USES pengine_observed)
