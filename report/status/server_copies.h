// The copies of MariaDB, MySQL and Redis in words and as a tree, for status, the console and the metrics.
// Pure.
#pragma once

#include "report/status/status_words.h"

namespace systole::cli {

using ServerCopies = std::map<std::string, std::vector<pengine::ServerCopy>>;  // By resource.

ServerCopies server_copies(const pengine::Memory& memory);
ServerCopies shown_server_copies(const StatusData& data);  // Those that a status with these options shows.

const char* state_name(pengine::ServerCopy::State state);   // "not-replicating"
std::string copy_summary(const pengine::ServerCopy& copy);  // "replicating, lag 0 s"
// Adds one element "server_replication", as docs/reference/web-api.md describes it.
void add_server_replication(pugi::xml_node parent, const ServerCopies::value_type& database);

}  // namespace systole::cli
