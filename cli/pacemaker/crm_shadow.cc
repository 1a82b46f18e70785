// crm_shadow: configurations to try changes on. They are files DIR/shadow.NAME, which CIB_shadow=NAME
// selects.
#include "admin/changes/replacement.h"
#include "admin/session/host.h"
#include "cib/ops/ops.h"
#include "cli/pacemaker/restore.h"
#include "cli/tool/exit_codes.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"

namespace systole::cli {
namespace {

using T = Option::Takes;
constexpr int kCannotCreate = 73;

Manual crm_shadow_manual() {
  return {"shadow configurations, for trying out changes",
          "COMMAND [options]",
          {{"Commands",
            {{"which", 'w', T::kNothing, "", "The name of the active one"},
             {"display", 'p', T::kNothing, "", "Its contents"},
             {"diff", 'd', T::kNothing, "", "How it differs from the cluster; exit 1 if it does"},
             {"file", 'F', T::kNothing, "", "Its file"},
             {"create", 'c', T::kValue, "NAME", "Create one from the cluster's configuration"},
             {"create-empty", 'e', T::kValue, "NAME", "Create an empty one"},
             {"commit", 'C', T::kValue, "NAME", "Replace the cluster's configuration with it"},
             {"delete", 'D', T::kValue, "NAME", "Delete it"},
             {"reset", 'r', T::kValue, "NAME", "Replace it with the cluster's configuration"},
             {"switch", 's', T::kValue, "NAME", "Print how to activate it"}}},
           {"Options",
            {{"force", 'f', T::kNothing, "", "Needed for --commit and --delete; overwrites with --create"},
             {"batch", 'b', T::kNothing, "", "Do not say how to activate it. No shell is ever started"},
             {"all", 'a', T::kNothing, "", "Commit the status too"},
             {"validate-with", 'v', T::kValue, "SCHEMA", "With --create-empty: its schema"}}},
           output_options(),
           refused_options({{"edit", 'E', T::kNothing, "", "Run your editor on $(crm_shadow --file)"}})},
          "  crm_shadow --create test\n  CIB_shadow=test cibadmin -Q\n  crm_shadow --commit test --force\n"};
}

class Shadow {
 public:
  Shadow(Context& context, const Parsed& parsed)
      : context_(context), parsed_(parsed), answer_(context, parsed) {
    live_ = context.choice;
    live_.shadow.clear();
  }

  int run(const std::string& command) {
    const std::string named = parsed_.value(command);
    const std::string name = named.empty() ? context_.choice.shadow : named;
    if (command == "which" && !name.empty()) return tell(name, "", name + "\n");
    if (name.empty())
      return answer_.fail(
          Error{Errc::kNotFound, "no shadow configuration is active: set CIB_shadow to its name"});
    const auto path = shadow_path(context_.choice, context_.paths, name);
    if (!path) return answer_.fail(path.error());
    if (command == "file") return tell(name, *path, *path + "\n");
    if (command == "create" || command == "create-empty" || command == "reset")
      return make(command, name, *path);
    if (!file_exists(*path)) {
      return answer_.fail(
          Error{Errc::kNotFound, fmt::format("there is no shadow configuration {} ({})", name, *path)});
    }
    if (command == "display") return display(name, *path);
    if (command == "diff") return diff(name, *path);
    if (command == "commit") return commit(name, *path);
    if (command == "delete") return erase(name, *path);
    return instruct(fmt::format("Use it with: CIB_shadow={}; export CIB_shadow", name));
  }

 private:
  pugi::xml_node add_shadow(const std::string& name) {
    const pugi::xml_node shadow = add(answer_.root(), "shadow");
    set(shadow, "instance", name);
    return shadow;
  }

  int tell(const std::string& name, const std::string& path, const std::string& text) {
    const pugi::xml_node shadow = add_shadow(name);
    if (!path.empty()) set(shadow, "file", path);
    answer_.text(printable_lines(text));
    return answer_.finish();
  }

  int instruct(const std::string& text) {
    set_text(add(answer_.root(), "instruction"), text);
    answer_.text(printable(text) + "\n");
    return answer_.finish();
  }

  int unforced(const char* what, const std::string& name) {
    return answer_.fail(exit_status::kUnsafe, fmt::format("to {} {}, repeat it with --force", what, name));
  }

  int make(const std::string& command, const std::string& name, const std::string& path) {
    const bool there = file_exists(path);
    if (command == "reset" && !there) {
      return answer_.fail(
          Error{Errc::kNotFound, fmt::format("there is no shadow configuration {} to reset", name)});
    }
    if (command != "reset" && there && !parsed_.has("force")) {
      return answer_.fail(
          kCannotCreate,
          fmt::format("a shadow configuration {} exists already: choose another name, or --force", name));
    }
    std::string xml;
    if (command == "create-empty") {
      cib::Document empty = cib::Document::empty();
      if (parsed_.has("validate-with"))
        empty.root().attribute("validate-with") = parsed_.value("validate-with").c_str();
      xml = empty.serialize(true);
    } else {
      auto document = context_.open(live_).and_then([](auto session) { return session->document(); });
      if (!document) return answer_.fail(document.error());
      xml = document->serialize(true);
    }
    const std::string base = shadow_base_path(path);
    auto written = command == "create-empty" ? remove_file(base) : write_file(base, xml);
    if (written) written = write_file(path, xml);
    if (!written) return answer_.fail(kCannotCreate, written.error().message);
    if (parsed_.has("batch")) return answer_.finish();
    return instruct(fmt::format(
        "A shadow configuration {0} was created. Use it with: CIB_shadow={0}; export CIB_shadow", name));
  }

  int display(const std::string& name, const std::string& path) {
    const auto xml = read_file(path);
    if (!xml) return answer_.fail(xml.error());
    set_text(add(add_shadow(name), "content"), *xml);
    answer_.text(*xml);
    return answer_.finish();
  }

  int diff(const std::string& name, const std::string& path) {
    const auto live = context_.open(live_).and_then([](auto session) { return session->document(); });
    if (!live) return answer_.fail(live.error());
    const auto xml = read_file(path);
    if (!xml) return answer_.fail(xml.error());
    const auto shadow = cib::Document::parse(*xml);
    if (!shadow) return answer_.fail(shadow.error());
    const std::string patch = cib::diff(*live, *shadow, true);
    if (patch.empty()) return answer_.finish();
    set_text(add(add_shadow(name), "xml-patchset"), patch);
    answer_.text(readable(patch));
    return answer_.finish(1);
  }

  // "+  path: @name=value", "++ path: <element>", "-- path".
  static std::string readable(const std::string& patch) {
    pugi::xml_document xml;
    xml.load_buffer(patch.data(), patch.size());
    std::string text;
    const pugi::xml_node version = xml.document_element().child("version");
    for (const char* side : {"source", "target"}) {
      const pugi::xml_node v = version.child(side);
      if (!v) continue;
      text += fmt::format("Diff: {} {}.{}.{} {}\n", side[0] == 's' ? "---" : "+++",
                          v.attribute("admin_epoch").value(), v.attribute("epoch").value(),
                          v.attribute("num_updates").value(), side[0] == 's' ? "1" : "2");
    }
    for (const pugi::xml_node change : xml.document_element().children("change")) {
      const std::string operation = change.attribute("operation").value();
      const std::string path = printable(change.attribute("path").value());
      if (operation == "create")
        text += fmt::format("++ {}: {}\n", path, printable(cib::to_xml(change.first_child())));
      if (operation == "delete") text += fmt::format("-- {}\n", path);
      if (operation == "move")
        text += fmt::format("+~ {} moved to position {}\n", path, change.attribute("position").value());
      for (const pugi::xml_node a : change.child("change-list").children("change-attr")) {
        const bool gone = std::string_view(a.attribute("operation").value()) == "unset";
        text += gone ? fmt::format("+  {}: @{} removed\n", path, printable(a.attribute("name").value()))
                     : fmt::format("+  {}: @{}={}\n", path, printable(a.attribute("name").value()),
                                   printable(a.attribute("value").value()));
      }
    }
    return text;
  }

  int commit(const std::string& name, const std::string& path) {
    if (!parsed_.has("force")) return unforced("commit", name);
    const auto xml = read_file(path);
    if (!xml) return answer_.fail(xml.error());
    const auto shadow = cib::Document::parse(*xml);
    if (!shadow) return answer_.fail(shadow.error());
    auto session = context_.open(live_);
    if (!session) return answer_.fail(session.error());
    if (parsed_.has("all")) {
      const cib::Op op{.kind = cib::Op::Kind::kReplace, .xml = cib::to_xml(shadow->root()), .force = true};
      std::vector<std::string> warnings;
      if (const auto done = send_and_warn(**session, op, false, warnings); !done)
        return answer_.fail(done.error());
      for (const std::string& warning : warnings) warn(warning);
      return answer_.finish();
    }
    const auto base = read_file(shadow_base_path(path)).and_then([](const std::string& text) {
      return cib::Document::parse(text);
    });
    const auto kept = crm::replace_configuration(**session, *shadow, base ? &*base : nullptr);
    if (!kept) return answer_.fail(kept.error());
    for (const crm::AgentsPart& part : *kept) warn(part.sentence());
    return answer_.finish();
  }

  void warn(const std::string& text) const {
    context_.console->err(fmt::format("crm_shadow: warning: {}\n", printable(text)));
  }

  int erase(const std::string& name, const std::string& path) {
    if (!parsed_.has("force")) return unforced("delete", name);
    const auto removed = remove_file(shadow_base_path(path)).and_then([&] { return remove_file(path); });
    return answer_.finish(removed);
  }

  Context& context_;
  const Parsed& parsed_;
  Answer answer_;
  SessionChoice live_;
};

}  // namespace

int run_crm_shadow(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, crm_shadow_manual(), parsed)) return *done;
  const std::string command = parsed.last_of(
      {"which", "display", "diff", "file", "create", "create-empty", "commit", "delete", "reset", "switch"});
  if (command.empty()) {
    context.console->err("crm_shadow: needs a command, for example --create NAME; see crm_shadow --help\n");
    return 64;
  }
  return Shadow(context, parsed).run(command);
}

}  // namespace systole::cli
