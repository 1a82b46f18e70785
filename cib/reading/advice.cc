#include "cib/reading/advice.h"

#include "cib/document/member_release.h"
#include "cib/reading/resources.h"

namespace systole::cib {

AdviceByResource recorded_advice(pugi::xml_node status) {
  AdviceByResource advice;
  if (!all_members_speak(status, kLevelOfRelease05)) return advice;
  for (const pugi::xml_node state : status.children("node_state"))
    for (const pugi::xml_node history : state.child("lrm").child("lrm_resources").children())
      if (const pugi::xml_attribute text = history.attribute(kAdvisedTimeoutsAttribute))
        advice[std::string(without_instance(history.attribute("id").value()))].add(text.value());
  return advice;
}

}  // namespace systole::cib
