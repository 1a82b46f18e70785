// Configurations of many clusters, written as text and read again.
#include "cli/crm/commands/configure_files.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <random>

#include "admin/edit/select.h"
#include "admin/language/xml.h"
#include "admin/session/host.h"
#include "cib/ops/ops.h"

namespace systole::crm {
namespace {

std::string shown(const cib::Document& document, const Words& what = {}) {
  const WorkingCopy copy{document.clone(), document.clone()};
  return *show_selection(copy, parse_selection(what), true);
}

// As `load replace` does it. Empty: done.
std::string replace_all(cib::Document& document, const std::string& text) {
  const auto read = read_objects(text, false);
  if (!read.errors.empty()) return read.errors.front();
  Configuration configuration(document.root());
  std::vector<std::string> all;
  for (const auto object : configuration.objects()) all.push_back(object_id(object));
  const auto put = put_objects(configuration, read.objects, Configuration::Put::kReplace, &all);
  return put ? "" : put.error().message;
}

TEST(SavedConfigurations, AreReadAsTheyWere) {
  const char* suite = std::getenv("SYSTOLE_SUITE");
  if (!suite) GTEST_SKIP() << "SYSTOLE_SUITE does not name the folder with the scheduler cases";
  int read = 0;
  for (const auto& entry : std::filesystem::directory_iterator(std::filesystem::path(suite) / "xml")) {
    SCOPED_TRACE(entry.path().filename().string());
    const auto document = cib::Document::parse(*cli::read_file(entry.path().string()));
    if (!document) continue;
    for (const auto& comment : document->root().select_nodes("//comment()"))
      comment.node().parent().remove_child(comment.node());
    ++read;
    const std::string text = shown(*document);
    auto same = document->clone(), fresh = cib::Document::empty();
    EXPECT_EQ(replace_all(same, text), "");
    EXPECT_EQ(cib::diff(*document, same, false), "");
    EXPECT_EQ(replace_all(fresh, text), "");
    EXPECT_EQ(shown(fresh), text);
  }
  EXPECT_GT(read, 500);
}

// Each resource stands alone, in a group, in a clone of any kind, in a cloned group or in a bundle.
cib::Document random_configuration(std::mt19937& dice) {
  const auto below = [&](std::size_t bound) { return dice() % bound; };
  auto document = cib::Document::empty();
  Configuration configuration(document.root());
  const auto put = [&](const std::string& line) {
    auto object = parse_statement(line);
    ASSERT_TRUE(object && configuration.put(*object, Configuration::Put::kCreate)) << line;
  };
  std::map<std::string, std::string> members;
  for (const char* id : {"p1", "p2", "p3", "p4", "p5"}) {
    const auto where = below(8);
    if (where == 0) continue;
    if (where == 1) {
      put(fmt::format(
          R"(xml <bundle id="b{0}"><podman image="i"/><primitive id="{0}" class="lsb" type="x"/></bundle>)",
          id));
      continue;
    }
    put(fmt::format("primitive {} lsb:x meta priority={}", id, below(2)));
    if (where < 5) members[where == 2 ? "g" : "h"] += fmt::format(" {}", id);
    if (where == 5 && !configuration.find("c")) put(fmt::format("{} c {}", below(2) ? "clone" : "ms", id));
  }
  for (const auto& [group, ids] : members) {
    put(fmt::format("group {}{}", group, ids));
    if (below(3) == 0) put(fmt::format("clone k{0} {0}", group));
  }
  const auto objects = configuration.resources();
  for (const auto resource : objects)
    if (below(2)) put(fmt::format("location l-{0} {0} {1}: n1", object_id(resource), below(3)));
  return document;
}

TEST(SavedConfigurations, TakeThePlaceOfAnyOther) {
  std::mt19937 dice(1);
  for (int i = 0; i < 500; ++i) {
    const auto wanted = random_configuration(dice);
    auto there = random_configuration(dice);
    const std::string text = shown(wanted), before = shown(there);
    ASSERT_EQ(replace_all(there, text), "") << before << "\nreplaced by:\n" << text;
    ASSERT_EQ(shown(there), text) << before;
  }
}

TEST(SavedConfigurations, AnObjectThatIsEditedAndNotChangedStaysAsItIs) {
  std::mt19937 dice(2);
  for (int i = 0; i < 100; ++i) {
    const auto document = random_configuration(dice);
    for (const auto object : Configuration(document.root()).objects()) {
      for (const bool xml : {false, true}) {
        const auto id = object_id(object);
        const std::string text = shown(document, xml ? Words{"xml", id} : Words{id});
        const auto read = read_objects(text, xml);
        std::vector<std::string> ids;
        for (const auto& each : read.objects) ids.push_back(object_id(each.node()));
        EXPECT_NE(std::find(ids.begin(), ids.end(), id), ids.end()) << text;
        auto same = document.clone();
        Configuration configuration(same.root());
        const auto put = put_objects(configuration, read.objects, Configuration::Put::kReplace, &ids);
        ASSERT_TRUE(put) << put.error().message << "\n" << text;
        ASSERT_EQ(cib::diff(document, same, false), "") << text;
      }
    }
  }
}

}  // namespace
}  // namespace systole::crm
