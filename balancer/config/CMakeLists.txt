# The model of virtual services, and its front ends: ldirectord.cf, keepalived.conf and a resource's parameters.
component(balancer_config DIRECTORIES . USES cib)
fuzzer(ldirectord_fuzz SOURCES ldirectord_fuzz.cc USES balancer_config)
fuzzer(keepalived_fuzz SOURCES keepalived_fuzz.cc USES balancer_config)
