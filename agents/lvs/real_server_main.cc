// The agent ocf:systole:LVSRealServer.
#include "agents/lvs/agent.h"

int main(int argc, char** argv) {
  return systole::agents::run_agent(systole::agents::real_server_agent(), {argv + 1, argv + argc});
}
