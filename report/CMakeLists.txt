# What people read about the cluster's state and the scheduler's decisions.
component(report DIRECTORIES . USES pengine)
compile_apart(format/json.cc)
component(report_status DIRECTORIES format status USES report LINKS nlohmann_json::nlohmann_json)
