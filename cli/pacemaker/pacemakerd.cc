// pacemakerd, as far as scripts call it: for the version and features, and to stop the node.
#include "base/text.h"
#include "cli/tool/output.h"
#include "cli/tools.h"

namespace systole::cli {
namespace {
using T = Option::Takes;
}

int run_pacemakerd(Context& context) {
  constexpr const char* kFeatureSet = "3.16.1";
  const Manual manual{
      "version and features of the cluster manager (the daemon itself is systoled)",
      "--features",
      {{"Options",
        {{"features", 'F', T::kNothing, "", "Version and features"},
         {"shutdown", 'S', T::kNothing, "", "Stop the cluster on this node"}}},
       output_options(),
       refused_options(
           {{"foreground", 'f', T::kNothing, "", "Run systoled, which stays in the foreground"},
            {"pid-file", 'p', T::kValue, "FILE", "Ask systemd for the process id of systole.service"},
            {"standby", 's', T::kNothing, "", "Run crm node standby before you stop the node"}})},
      "  pacemakerd --features\n"};
  Parsed parsed;
  if (const auto done = begin(context, manual, parsed)) return *done;
  Answer answer(context, parsed);
  if (parsed.has("shutdown"))
    return answer.finish(
        context.session().and_then([](const auto& session) { return session->shutdown(""); }));
  if (!parsed.has("features"))
    return answer.fail(
        {Errc::kInvalidArgument, "the daemon is systoled: start it with systemctl start systole"});
  answer.text(fmt::format("Pacemaker {} (Build: {})\n Supporting v{}: {}\n", kPacemakerVersion, kBuild,
                          kFeatureSet, kFeatures));
  const pugi::xml_node daemon = add(answer.root(), "pacemakerd"), features = add(daemon, "features");
  set(daemon, "version", kPacemakerVersion);
  set(daemon, "build", kBuild);
  set(daemon, "feature_set", kFeatureSet);
  for (const std::string& feature : split(kFeatures)) set_text(add(features, "feature"), feature);
  return answer.finish();
}

}  // namespace systole::cli
