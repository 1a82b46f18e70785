#include "cli/agent/local_subject.h"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "admin/session/host.h"
#include "lrmd/invocation.h"

namespace systole::cli::agent {
namespace {

std::string scratch_cib(const std::string& node_name) {
  const cib::Document document = cib::Document::empty();
  for (pugi::xml_node node : {document.section("nodes").append_child("node"),
                              document.section("status").append_child("node_state")}) {
    node.append_attribute("id") = "1";
    node.append_attribute("uname") = node_name.c_str();
  }
  return document.serialize(true);
}

}  // namespace

Result<std::unique_ptr<LocalSubject>> LocalSubject::create(const Context& context, std::string path,
                                                           const std::string& instance) {
  const std::string temporary = context.variable("TMPDIR");
  std::string scratch = (temporary.empty() ? "/tmp" : temporary) + "/systole-agent-XXXXXX";
  if (::mkdtemp(scratch.data()) == nullptr)
    return fail(Errc::kIo, "Could not create the directory {}: {}", scratch, std::strerror(errno));
  std::unique_ptr<LocalSubject> subject(new LocalSubject(std::move(path), scratch));
  const std::string node = host_name();
  if (auto ok = write_file(subject->cib_file(), scratch_cib(node)); !ok) return fail(std::move(ok.error()));

  const std::filesystem::path file(subject->path_);
  auto& all = subject->environment_ = lrmd::common_environment(context.paths, context.environment);
  all["CIB_file"] = subject->cib_file();
  all["OCF_ROOT"] = context.paths.ocf_root;
  all["OCF_RA_VERSION_MAJOR"] = all["OCF_RA_VERSION_MINOR"] = "1";
  all["OCF_EXIT_REASON_PREFIX"] = lrmd::kReasonPrefix;
  all["OCF_RESOURCE_INSTANCE"] = instance;
  all["OCF_RESOURCE_TYPE"] = file.filename();
  all["OCF_RESOURCE_PROVIDER"] = file.parent_path().filename();
  all["OCF_RESKEY_crm_feature_set"] = lrmd::kAgentFeatureSet;
  all["OCF_RESKEY_CRM_meta_on_node"] = node;
  all["OCF_RESKEY_CRM_meta_on_node_uuid"] = "1";
  return subject;
}

LocalSubject::~LocalSubject() {
  std::error_code ignored;
  std::filesystem::remove_all(scratch_, ignored);
}

Result<Answer> LocalSubject::run(const std::string& action, const Parameters& parameters,
                                 Milliseconds timeout) {
  auto all = environment_;
  all["OCF_RESKEY_CRM_meta_name"] = action;
  all["OCF_RESKEY_CRM_meta_timeout"] = std::to_string(timeout.count());
  if (action == "monitor") all["OCF_RESKEY_CRM_meta_interval"] = "0";
  for (const auto& [name, value] : parameters) all["OCF_RESKEY_" + name] = value;
  std::vector<std::string> variables;
  variables.reserve(all.size());
  for (const auto& [name, value] : all) variables.push_back(fmt::format("{}={}", name, value));

  const auto began = std::chrono::steady_clock::now();
  Result<ProgramEnd> ran;
  Descendants::while_collecting([&] { ran = run_isolated({path_, action}, variables, "", timeout); });
  if (!ran) return fail(std::move(ran.error()));
  return Answer{ran->code, std::move(ran->output), std::move(ran->errors),
                std::chrono::duration_cast<Milliseconds>(std::chrono::steady_clock::now() - began)};
}

bool LocalSubject::has_promotion_score() {
  const auto text = read_file(cib_file());
  const auto document = text ? cib::Document::parse(*text) : fail(text.error());
  return document && document->root().select_node("//nvpair[starts-with(@name, 'master-')]");
}

}  // namespace systole::cli::agent
