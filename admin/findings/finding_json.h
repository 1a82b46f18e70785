// Findings as `crm cluster health` and the web API give them.
#pragma once

#include "admin/findings/finding.h"
#include "report/format/json_line.h"

namespace systole::cli {

inline OrderedJson findings_json(const Findings& findings) {
  return json_array(findings, [](const Finding& f) {
    return OrderedJson{{"grade", f.grade_name()},
                       {"area", f.area},
                       {"kind", f.kind_name()},
                       {"object", f.object},
                       {"text", f.text},
                       {"remedy", f.remedy},
                       {"scope", f.scope_name()},
                       {"since", f.since ? OrderedJson(epoch_seconds(*f.since)) : OrderedJson()},
                       {"cause", f.cause},
                       {"group", f.group},
                       {"follows", f.follows},
                       {"node", f.node},
                       {"age", f.age.value_or(Seconds(0)).count()}};
  });
}

}  // namespace systole::cli
