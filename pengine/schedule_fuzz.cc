// Any document that parses must be scheduled, explained, verified, executed on paper, shown, asked "what if",
// and planned again after a change, whatever it says. The verifier must pass every plan that this takes.
#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>

#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/simulate.h"
#include "pengine/analysis/verify.h"
#include "pengine/replan/incremental.h"
#include "pengine/verify/witness.h"
#include "report/explain_text.h"
#include "report/status_text.h"
#include "report/whatif_text.h"

namespace {

using namespace systole;

void trap(const pengine::Violation& violation) {
  std::fprintf(stderr, "%s\n", violation.text.c_str());
  __builtin_trap();
}

void explain(const cib::Document& document, const pengine::Plan& plan) {
  (void)report::actions_text(pengine::explain_actions(document, plan));
  if (plan.reasons->placements.empty()) return;
  // The first and the last: what is top-level, and what is deep inside.
  for (const auto* placement : {&plan.reasons->placements.front(), &plan.reasons->placements.back()})
    if (const auto why = pengine::explain(document, {}, placement->resource, {.max_trials = 3}))
      (void)report::explanation_text(*why);
}

void what_if(const cib::Document& document) {
  const auto nodes = document.root().child("configuration").child("nodes");
  const std::string node = nodes.child("node").attribute("uname").value();
  if (node.empty()) return;
  if (const auto answer = pengine::what_if(document, {}, {node + " dies"}))
    (void)report::what_if_text(*answer);
}

std::string text_of(const pengine::Plan& plan) {
  std::string text = plan.graph.to_xml(0);
  for (const auto& decision : plan.decisions) text += decision.text + "\n";
  return text;
}

// After changes of the status of one resource after the other; the answer is that from scratch.
void plan_again(cib::Document& document) {
  pengine::Scheduler scheduler;
  scheduler.plan(document, {}, {});
  int left = 4;
  for (const auto& op :
       document.root().select_nodes("status/node_state/lrm/lrm_resources/lrm_resource/lrm_rsc_op[1]")) {
    if (left-- == 0) return;
    pugi::xml_node record = op.node();
    record.remove_attribute("rc-code");
    record.append_attribute("rc-code") = left % 2 == 0 ? 0 : 7;
    const pengine::Plan again = scheduler.plan(
        document, {.anything = false, .resources = {record.parent().attribute("id").value()}}, {});
    if (text_of(again) != text_of(pengine::schedule(document))) __builtin_trap();
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size > 200'000) return 0;
  auto document = cib::Document::parse({reinterpret_cast<const char*>(data), size});
  if (!document) return 0;
  pengine::engine::verifier::witness = trap;
  pengine::Options options;
  options.scores = options.reasons = true;
  const pengine::Plan plan = pengine::schedule(*document, options);
  (void)plan.graph.to_xml(0);
  explain(*document, plan);
  (void)pengine::verify(*document, {});
  (void)pengine::simulate(*document, plan, {});
  (void)report::status_text(pengine::cluster_status(*document, {}));
  what_if(*document);
  plan_again(*document);
  return 0;
}
