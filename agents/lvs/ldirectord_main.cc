// The agent ocf:systole:ldirectord.
#include "agents/lvs/agent.h"

int main(int argc, char** argv) {
  return systole::agents::run_agent(systole::agents::ldirectord_agent(), {argv + 1, argv + argc});
}
