# Apart: tools do not need SQLite, and would load it at each start.
set_source_files_properties(journal/journal_restore.cc journal/sqlite_journal.cc journal/sqlite_store.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
compile_apart( document_test.cc ops/ops_test.cc agents/kept_state_test.cc agents/guarded_change_test.cc)
compile_apart(document/bzip2.cc document/saved.cc)  # So that only the programs that call these load libbz2.
# Apart, so that the load balancer reads durations without the CIB's libraries.
component(cib_values SOURCES document/values.cc)
component(cib
  DIRECTORIES . document reading tree rules fencing schema ops acl agents journal identity merge replica
  WITHOUT document/values.cc
  USES cib_values base
  LINKS PkgConfig::PUGIXML SQLite3::SQLite3 OpenSSL::Crypto Threads::Threads BZip2::BZip2)
microbench(cib_bench SOURCES testing/cib_bench.cc USES cib)
fuzzer(cib_fuzz SOURCES testing/cib_fuzz.cc USES cib)
fuzzer(cib_wire_fuzz SOURCES testing/cib_wire_fuzz.cc USES cib)
