// rgmanager's resource types as primitives.
#pragma once

#include "importers/cman/cluster_file.h"

namespace systole::importers {

// What a resource takes from those around it.
struct Inherited {
  std::string path, fsid;
};

struct Translated {
  bool known = false;
  std::optional<Primitive> primitive;  // None for a type that only holds its children.
};

// `inherited` is updated for the resource's children.
Translated translate_resource(ClusterFile& file, Element definition, Inherited& inherited);

}  // namespace systole::importers
