// The commands of ldirectord. They print what the user should see, and return the exit code.
#pragma once

#include "balancer/director/instance.h"

namespace systole::balancer {

bool is_command(std::string_view word);
int run_ldirectord_command(const Instance& instance, std::string_view command);
int print_table(const Instance& instance);

}  // namespace systole::balancer
