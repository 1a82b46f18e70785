# The model of virtual services, and its front ends: ldirectord.cf, keepalived.conf and a resource's parameters.
component(balancer_config DIRECTORIES . USES cib)
