// The CIB as it is handed out, which the Pacemaker release that we claim (2.1.5) must accept.
#pragma once

#include <string>

namespace systole::cib {

// If `xml`, as Document::serialize() writes it, is a whole CIB: removes the root's update-quorum, which is
// the replicas' own and in no schema, and lowers its crm_feature_set to kFeatureSet. Higher values that our
// daemons write stand for levels of their protocol, not for anything in the configuration.
void make_portable(std::string& xml);

}  // namespace systole::cib
