# What people read about the cluster's state and the scheduler's decisions.
component(report DIRECTORIES . USES pengine)

program(crm_simulate_engine SOURCES crm_simulate_main.cc USES report LINKS CLI11::CLI11)
