# The parameter `environment`, for the agents that give their program variables.
component(agent_variables DIRECTORIES . USES agents balancer_config)
