# The model of virtual services, and its front ends: ldirectord.cf, keepalived.conf and a resource's parameters.
component(balancer_config DIRECTORIES . USES cib_values base)
set(mutations_ldirectord_fuzz 3000 600)
set(mutations_keepalived_fuzz 3000 400)
fuzzer(ldirectord_fuzz SOURCES ldirectord_fuzz.cc USES balancer_config)
fuzzer(keepalived_fuzz SOURCES keepalived_fuzz.cc USES balancer_config)
