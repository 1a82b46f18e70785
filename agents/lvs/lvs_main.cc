// The agent ocf:systole:LVS.
#include "agents/lvs/agent.h"

int main(int argc, char** argv) {
  return systole::agents::run_agent(systole::agents::lvs_agent(), {argv + 1, argv + argc});
}
