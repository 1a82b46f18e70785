# The load balancer. Each directory uses only those before it.
subdirectories(config checks ipvs director)
