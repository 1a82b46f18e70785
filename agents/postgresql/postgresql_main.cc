// The agent ocf:systole:PostgreSQL.
#include "agents/postgresql/actions.h"

int main(int argc, char** argv) {
  using namespace systole::agents;
  if (const auto process = postgresql::process_started_by(argc == 2 ? argv[1] : ""))
    return postgresql::run_in_background(*process);
  return run_agent(postgresql::postgresql_agent(), {argv + 1, argv + argc});
}
