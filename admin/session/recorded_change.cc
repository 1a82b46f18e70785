#include "admin/session/recorded_change.h"

#include <algorithm>

#include "admin/edit/agent_state.h"
#include "admin/language/xml.h"
#include "admin/session/document_session.h"
#include "cib/agents/record.h"
#include "cib/document/author.h"

namespace systole::cli {
namespace {

using SendOp = std::function<Result<std::string>(cib::Op)>;

std::string record_path() {
  return fmt::format("/cib/configuration/crm_config/cluster_property_set[@id='{}']", crm::kAgentRecord);
}

Result<cib::Document> whole_cib(const SendOp& send) {
  return send({}).and_then([](const std::string& xml) { return cib::Document::parse(xml); });
}

// Empty if the operation cannot be applied. The cluster will then say why. For an agent, `before` is spoiled.
cib::RecordChange record_change_of(cib::Op op, const std::optional<std::string>& agent,
                                   cib::Document& before) {
  op.force = op.keep_status = true;
  // An agent that writes the value that is there already has written it all the same.
  if (agent && op.kind == cib::Op::Kind::kModify)
    crm::walk(before.section("configuration"), [](pugi::xml_node element) {
      if (crm::name_of(element) == "nvpair" && crm::attr(element.parent(), "id") != crm::kAgentRecord)
        element.attribute("value") = "#unwritten";
    });
  cib::Document after = before.clone();
  if (!cib::apply(after, op)) return {};
  const crm::Configuration old(before.root()), changed(after.root());
  return agent ? cib::record_agents_change(old, changed, *agent) : cib::record_persons_change(old, changed);
}

// A person takes over only what a replacement has really changed, and the daemon may have kept a part.
void spare_kept_parts(cib::RecordChange& change, const cib::Document& before, const SendOp& send) {
  const auto after = whole_cib(send);
  const auto changed =
      after ? cib::record_persons_change(crm::Configuration(before.root()), crm::Configuration(after->root()))
            : cib::RecordChange();
  std::erase_if(change.removed,
                [&](const std::string& id) { return std::ranges::count(changed.removed, id) == 0; });
}

Result<void> change_record(const cib::RecordChange& change, const std::string& remark, const SendOp& send) {
  std::vector<cib::Op> ops;
  ops.reserve(change.removed.size() + 1);
  for (const std::string& id : change.removed)
    ops.push_back({.kind = cib::Op::Kind::kDelete,
                   .xpath = fmt::format("{}/nvpair[@id={}]", record_path(), xpath_literal(id))});
  if (!change.added.empty())
    ops.push_back(
        {.kind = cib::Op::Kind::kModify, .section = "crm_config", .xml = change.added, .allow_create = true});
  for (cib::Op& op : ops) {
    op.client = remark;
    if (const auto done = send(std::move(op)); !done) return fail(done.error());
  }
  return {};
}

}  // namespace

RecordedChange send_recorded(cib::Op op, const std::optional<std::string>& agent, const SendOp& send) {
  const bool has_entries = agent || send({.xpath = record_path(), .no_children = true});
  auto before = has_entries ? whole_cib(send) : fail(Errc::kNotFound, "There is no record");
  cib::RecordChange change = before ? record_change_of(op, agent, *before) : cib::RecordChange();
  const auto with_agent = [&](const std::string& remark) {
    return agent ? cib::with_agent_remark(remark, *agent) : remark;
  };
  const auto record = [&] { return change_record(change, with_agent(cib::kRecordRemark), send); };
  op.client = with_agent(op.client);
  // An agent's value is recorded before it can be seen, unless the change fits only the present version.
  const bool names_version = op.kind == cib::Op::Kind::kPatch || op.xml.find("<cib") != std::string::npos;
  const bool beforehand = agent && !names_version;
  // A replacement may bring a record without the new entries.
  const bool afterwards = !beforehand || op.kind == cib::Op::Kind::kReplace;
  Result<void> recorded = beforehand ? record() : Result<void>();
  Result<std::string> answer = send(std::move(op));
  if (answer && !agent && !change.removed.empty()) spare_kept_parts(change, *before, send);
  if (answer && afterwards) recorded = record();
  return {std::move(answer), std::move(recorded)};
}

}  // namespace systole::cli
