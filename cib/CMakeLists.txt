# Apart: tools do not need SQLite, and would load it at each start.
set_source_files_properties(journal_restore.cc sqlite_journal.cc sqlite_store.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
compile_apart(document_test.cc ops_test.cc)
component(cib
  SOURCES admission.cc channel.cc diff.cc digest.cc document.cc edit.cc journal_restore.cc keeper.cc ops.cc ops_objects.cc patch.cc patch_apply.cc
          path.cc path_cost.cc replica.cc replica_disks.cc replica_sync.cc saved.cc schema.cc schema_grammar.cc schema_types.cc sections.cc siblings.cc
          sqlite_journal.cc sqlite_store.cc wire.cc xml_scan.cc
  TESTS diff_test.cc document_test.cc ops_test.cc path_cost_test.cc replica_chaos_test.cc replica_sync_test.cc replica_test.cc schema_test.cc sqlite_journal_test.cc
  DIRECTORIES document journal replica
  USES base
  LINKS PkgConfig::PUGIXML SQLite::SQLite3 OpenSSL::Crypto Threads::Threads)
microbench(cib_bench SOURCES cib_bench.cc USES cib)
fuzzer(cib_fuzz SOURCES cib_fuzz.cc USES cib)
fuzzer(cib_wire_fuzz SOURCES cib_wire_fuzz.cc USES cib)
