// The cluster.conf of cman and rgmanager. Source: Red Hat's "Cluster Administration" for RHEL 5 and 6.
#pragma once

#include "importers/translation.h"

namespace systole::importers {

void translate_cman(Translation& translation);

}  // namespace systole::importers
