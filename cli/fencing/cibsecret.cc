// cibsecret: keeps sensitive resource parameters out of the CIB.
#include <algorithm>

#include "base/text.h"
#include "cli/fencing/secret_store.h"
#include "cli/fencing/secrets.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"

namespace systole::cli {
namespace {

Manual cibsecret_manual() {
  return {"keep sensitive resource parameters out of the CIB",
          "[-C] set RESOURCE PARAMETER [VALUE] | {get|check|stash|unstash|delete} RESOURCE PARAMETER | sync",
          {{"Options",
            {{"no-cib", 'C', Option::Takes::kNothing, "",
              "Do not read or change the CIB (not with stash or unstash)"},
             {"local", 0, Option::Takes::kValue, "DIRECTORY", nullptr}}}},
          "  cibsecret set ipmi1 password < file    the value is in no process list\n"
          "  cibsecret stash ipmi2 password         move a value from the CIB to the files\n"
          "  cibsecret check ipmi1 password         all members have the same value\n"
          "  cibsecret sync                         copy this node's secrets to all members\n"};
}

// The words are ACTION NAME CLUSTER KEY-PATH KEY-GROUP: see controller::secrets::Store.
Result<std::string> serve_exchange(Console& console, const std::string& directory,
                                   const std::vector<std::string>& words) {
  const std::string &action = words[0], &name = words[1];
  const auto unknown = [&] {
    return fail(Errc::kInvalidArgument, "--local has no action {} with these arguments", printable(action));
  };
  std::string_view digits = words.size() == 5 ? words[4] : std::string_view();
  const auto group = take_number<unsigned>(digits);
  if (!group) return unknown();
  const SecretStore store(directory, words[2], {words[3], *group});
  const auto nothing = [](auto&&...) { return std::string(); };
  if (action == "list") return store.list().transform(lrmd::copies_text);
  if (action == "give") return store.read(name);
  if (action == "drop") return store.change(SecretStore::secret_named(name), std::nullopt).transform(nothing);
  if (action != "learn" && action != "take" && action != "keep-and-take") return unknown();
  // The input is a line that describes the right copy, and then its value.
  auto input = console.input();
  if (!input) return input;
  const std::size_t line = input->find('\n') + 1;
  auto right = lrmd::parse_copies(std::string_view(*input).substr(0, line));
  if (!right || !right->contains(name)) return unknown();
  if (action == "learn") return store.store_history(name, right->at(name).replaced).transform(nothing);
  return store.take(name, right->at(name), input->substr(line), action == "keep-and-take");
}

// For systoled: see lrmd::secret_tool().
Result<std::string> serve_daemon(Console& console, const std::string& directory,
                                 const std::vector<std::string>& words) {
  if (words.size() < 3)
    return fail(Errc::kInvalidArgument, "--local needs an action, a resource and a parameter");
  const SecretFiles files(directory);
  const SecretName name{words[1], words[2]};
  const auto change = [&](const std::optional<std::string>& value) -> Result<std::string> {
    if (words.size() < 4) return fail(Errc::kInvalidArgument, "--local {} needs a cluster's name", words[0]);
    return SecretStore(directory, words[3], {}).change(name, value).transform([](bool changed) {
      return std::string(changed ? "changed" : "");
    });
  };
  if (words[0] == "digest") return files.read(name).transform(secret_digest);
  if (words[0] == "remove") return change(std::nullopt);
  if (words[0] == "write") return console.input().and_then(change);
  if (words[0] != "read") return serve_exchange(console, directory, words);
  std::string values;
  for (std::size_t i = 2; i < words.size(); ++i) {
    auto value = files.read({words[1], words[i]});
    if (!value) return value;
    values += *value + '\0';
  }
  return values;
}

Result<std::string> serve_user(Context& context, const std::vector<std::string>& words, bool use_cib) {
  const std::string action = words.empty() ? "" : words[0];
  if (action == "sync" ? words.size() != 1 : words.size() != 3 && (action != "set" || words.size() != 4))
    return fail(Errc::kInvalidArgument, "Usage: cibsecret {}", cibsecret_manual().usage);
  if (!use_cib && (action == "stash" || action == "unstash"))
    return fail(Errc::kInvalidArgument, "{} needs the CIB: leave out -C", action);
  const auto session = context.session();
  if (!session) return fail(session.error());
  Secrets secrets(
      context.paths, **session,
      [&context](const std::string& text) { context.console->err("cibsecret: warning: " + text + "\n"); },
      use_cib);
  if (action == "sync") return secrets.sync().transform([] { return std::string(); });
  return secrets.run(*context.console, action, {words[1], words[2]},
                     words.size() == 4 ? std::optional(words[3]) : std::nullopt);
}

}  // namespace

int run_cibsecret(Context& context) {
  // A value may begin with a dash, and must not be echoed as an unknown option.
  if (const auto set = std::ranges::find(context.args, "set");
      context.args.end() - set == 4 && std::ranges::count(context.args, "--") == 0)
    context.args.insert(set, "--");
  Parsed parsed;
  if (const auto done = begin(context, cibsecret_manual(), parsed)) return *done;
  const bool local = parsed.has("local");
  const auto text = local ? serve_daemon(*context.console, parsed.value("local"), parsed.operands)
                          : serve_user(context, parsed.operands, !parsed.has("no-cib"));
  if (text) {
    context.console->out(*text);
    return 0;
  }
  if (!local) return report(context, text.error());
  context.console->err(text.error().message + "\n");
  return exit_code(text.error().code);
}

}  // namespace systole::cli
