#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cib/document/bzip2.h"
#include "cib/document/saved.h"
#include "controller/inputs/cib_export.h"
#include "controller/inputs/exported_xml.h"
#include "controller/inputs/input_archive.h"
#include "ipc/systole.pb.h"
#include "membership/testing/memory_files.h"
#include "tests/fixtures/fixtures.h"

namespace systole::controller {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

cib::Document cib_with_a_group(int epoch = 3) {
  return cib::Document::
      parse(fmt::format(
                R"(<cib update-quorum="4.1.3" admin_epoch="0" dc-uuid="1" epoch="{}" num_updates="7"><configuration><resources>)"
                R"(<clone id="c"><group id="g"><primitive id="web"/></group></clone><primitive id="db"/></resources></configuration>)"
                R"(<status><node_state id="1"/></status></cib>)",
                epoch))
          .value();
}

class SavedInputs : public testing::Test {
 protected:
  // At `second`, with an action on `resource` unless that is empty.
  void save(int second, const std::string& resource, std::size_t series = 0) {
    InputNote note{.series = series, .limits = limits, .transition = resource.empty() ? 0 : second};
    if (!resource.empty()) note.decisions = {{"Move " + resource, {resource}}};
    ASSERT_TRUE(archive->save(prepare_input(note, cib_with_a_group(), WallTime(Seconds(second)))));
  }
  std::vector<std::string> inputs() {
    std::vector<std::string> names = *files.list("/pe");
    std::erase_if(names, [](const std::string& name) { return name.starts_with("index/"); });
    return names;
  }
  std::vector<std::int64_t> find(int second, const std::string& resource) {
    ipc::InputRequest request;
    request.set_at_ms(second * 1000);
    request.set_resource(resource);
    const ipc::Response found = archive->answer(request).value();
    std::vector<std::int64_t> seconds;
    for (const ipc::SavedInput& input : found.inputs()) seconds.push_back(input.at_ms() / 1000);
    return seconds;
  }
  Result<ipc::Response> fetch(const std::string& name) {
    ipc::InputRequest request;
    request.set_kind(ipc::InputRequest::FETCH);
    request.set_name(name);
    return archive->answer(request);
  }
  void restart(std::uint64_t most = InputArchive::kDefaultMostBytes) {
    archive.emplace(files, "/pe", "n1", most);
  }

  membership::MemoryFiles files;
  std::array<std::int64_t, 3> limits{-1, -1, -1};
  std::optional<InputArchive> archive{std::in_place, files, "/pe", "n1"};
};

TEST_F(SavedInputs, AnInputIsAPrivateFileWithItsDateAndWithoutOurOwnAttributes) {
  save(50, "db");
  for (const auto& [path, file] : files.files) EXPECT_EQ(file.mode, 0600U) << path;
  const auto document = cib::parse_saved(fetch("pe-input-0.bz2").value().inputs(0).content());
  EXPECT_EQ(document.value().root().attribute("execution-date").as_int(), 50);
  EXPECT_FALSE(document->root().attribute("update-quorum"));
  EXPECT_TRUE(document->section("status").child("node_state"));
  EXPECT_EQ(fetch("index/pe-input-0.xml").error().code, Errc::kNotFound);
}

TEST_F(SavedInputs, TheSearchFindsTheLatestInputAndTheActionsAroundATime) {
  save(10, "web:1");
  save(20, "db", 1);
  save(30, "");
  save(40, "web:0");
  restart();
  for (const char* name : {"web", "g", "c"}) EXPECT_THAT(find(35, name), ElementsAre(30, 10, 40)) << name;
  EXPECT_THAT(find(20, "db"), ElementsAre(20));
  EXPECT_THAT(find(35, ""), ElementsAre(30, 20, 40));
  EXPECT_THAT(find(5, "db"), ElementsAre(20));
  EXPECT_THAT(find(99, "d"), ElementsAre(40));
}

TEST_F(SavedInputs, EachSeriesKeepsItsNewestAndOtherFilesStay) {
  files.files["/pe/pe-input-7.bz2"] = {};
  files.files["/pe/index/pe-warn-1.xml"] = {to_bytes(R"(<scheduler-input format="2"/>)")};
  limits = {2, 1, 0};
  for (int i = 1; i <= 9; ++i) {
    save(i, "db", static_cast<std::size_t>(i % 3));
    if (i == 5) restart();
  }
  EXPECT_THAT(inputs(), ElementsAre("pe-input-10.bz2", "pe-input-7.bz2", "pe-input-9.bz2", "pe-warn-4.bz2"));
  limits = {0, 0, 0};
  save(10, "db");
  EXPECT_THAT(*files.list("/pe"), ElementsAre("index/pe-warn-1.xml", "pe-input-7.bz2"));
}

TEST_F(SavedInputs, TheTotalSizeIsBoundedButTheNewestStays) {
  restart(2000);
  for (int i = 1; i <= 20; ++i) save(i, "db");
  std::size_t bytes = 0;
  for (const auto& [path, file] : files.files) bytes += file.content.size();
  EXPECT_THAT(bytes, testing::AllOf(testing::Le(2000U), testing::Gt(1000U)));
  restart(1);
  save(21, "db");
  EXPECT_THAT(inputs(), ElementsAre("pe-input-20.bz2"));
}

// The parameter is the release's directory of fixtures.
class SavedInputsOf : public SavedInputs, public testing::WithParamInterface<std::string> {};
INSTANTIATE_TEST_SUITE_P(EarlierReleases, SavedInputsOf,
                         testing::Values("../893dac9d", "../7153e374", "../aa109139"));

TEST_P(SavedInputsOf, AreFoundAndOpenWhole) {
  const std::filesystem::path stored = fixtures::path(GetParam() + "/pengine");
  for (const auto& entry : std::filesystem::recursive_directory_iterator(stored))
    if (entry.is_regular_file())
      files.files["/pe/" + entry.path().lexically_relative(stored).string()] = {
          to_bytes(fixtures::read_file(entry.path()))};
  restart();
  ipc::InputRequest request;
  request.set_at_ms(INT64_MAX);
  request.set_resource("web");
  const ipc::Response found = archive->answer(request).value();
  ASSERT_EQ(found.inputs_size(), 1);
  const ipc::SavedInput& input = found.inputs(0);
  EXPECT_TRUE(input.acts_on_resource());
  EXPECT_GT(input.transition(), 0U);
  EXPECT_FALSE(input.cause().empty());
  EXPECT_THAT(input.decisions(), ElementsAre(HasSubstr("web")));
  const auto document = cib::parse_saved(fetch(input.name()).value().inputs(0).content());
  EXPECT_EQ(document.value().root().attribute("execution-date").as_llong(), input.at_ms() / 1000);
  EXPECT_TRUE(document->section("resources").find_child_by_attribute("id", "web"));
}

TEST_F(SavedInputs, AFullDiskIsAnErrorAndLeavesNothing) {
  files.full = true;
  EXPECT_FALSE(archive->save(prepare_input({.limits = limits}, cib_with_a_group(), {})));
  EXPECT_TRUE(files.files.empty());
}

TEST(Bzip2, DamagedOrHugeDataIsRefused) {
  const std::string text(300'000, 'x'), packed = cib::bzip2(text).value();
  EXPECT_EQ(cib::bunzip2(packed + packed, SIZE_MAX).value(), text + text);
  EXPECT_FALSE(cib::bunzip2(packed, 100'000));
  for (std::size_t size = 0; size < packed.size(); ++size)
    EXPECT_FALSE(cib::bunzip2(packed.substr(0, size), SIZE_MAX));
}

std::string export_of(const cib::Document& document) {
  return CibExport::marked(configuration_xml(document));
}
cib::ExportRecord writing(const cib::Document& document) {
  return {{}, cib::ExportRecord::digest_of(export_of(document))};
}

TEST(CibExportTest, PacemakersFileStaysUntilThereIsAResourceAndIsThenKept) {
  membership::MemoryFiles files;
  files.files["/c/cib.xml"] = {to_bytes("<cib theirs/>")};
  files.files["/c/cib.xml.sig"] = {to_bytes("digest")};
  CibExport exported(files, Logger(), "/c", cib::ExportState::kPacemakers);
  EXPECT_EQ(exported.write(export_of(cib::Document::empty()), false, {}), false);
  EXPECT_EQ(as_text(files.files["/c/cib.xml"].content), "<cib theirs/>");
  for (int i = 0; i < 2; ++i)
    ASSERT_EQ(exported.write(export_of(cib_with_a_group()), true, writing(cib_with_a_group())), true);
  EXPECT_THAT(*files.list("/c"), ElementsAre("cib.xml", "cib.xml.pacemaker", "cib.xml.pacemaker.sig"));
  EXPECT_EQ(as_text(files.files["/c/cib.xml.pacemaker"].content), "<cib theirs/>");
  EXPECT_FALSE(cib::Document::parse(as_text(files.files["/c/cib.xml"].content))
                   .value()
                   .section("status")
                   .first_child());
}

TEST(CibExportTest, ThatOfAnEarlierReleaseOpensWholeAndIsTakenForOurOwn) {
  for (const std::string release : {"../893dac9d", "../7153e374", "../aa109139"}) {
    SCOPED_TRACE(release);
    const std::string stored = fixtures::content(release + "/cib.xml");
    const auto document = cib::Document::parse(stored);
    ASSERT_TRUE(document);
    EXPECT_TRUE(document->section("resources").find_child_by_attribute("id", "web"));
    membership::MemoryFiles files;
    files.files["/c/cib.xml"] = {to_bytes(stored)};
    CibExport exported(files, Logger(), "/c", cib::examine_export(stored, false, {}, *document).state);
    ASSERT_EQ(exported.write(export_of(*document), true, writing(*document)), true);
    EXPECT_THAT(*files.list("/c"), ElementsAre("cib.xml"));
    const std::string_view written = as_text(files.files["/c/cib.xml"].content);
    EXPECT_TRUE(written.starts_with("<!-- systole-cib-export 1: "));
    EXPECT_EQ(written.substr(written.find('\n')), stored.substr(stored.find('\n')));
  }
}

TEST(CibExportTest, AnExportThatIsNewerThanTheJournalIsKept) {
  membership::MemoryFiles files;
  files.files["/c/cib.xml"] = {to_bytes(export_of(cib_with_a_group(10)))};
  CibExport exported(files, Logger(), "/c", cib::ExportState::kNewerThanJournal);
  EXPECT_EQ(exported.write(export_of(cib::Document::empty()), false, {}), false);
  ASSERT_EQ(exported.write(export_of(cib_with_a_group(1)), true, {}), true);
  EXPECT_THAT(std::string(as_text(files.files["/c/cib.xml.previous"].content)), HasSubstr(R"(epoch="10")"));
}

TEST(CibExportTest, OnlyTheLastCheckpointsAreKeptAndPacemakersStay) {
  membership::MemoryFiles files;
  files.files["/c/cib-2.raw"] = {to_bytes("<cib theirs/>")};
  const auto add_versions = [&](int first, int last) {
    CibExport exported(files, Logger(), "/c", cib::ExportState::kUnchanged);
    for (int epoch = first; epoch <= last; ++epoch) {
      const cib::Document document = cib_with_a_group(epoch);
      ASSERT_TRUE(exported.add_checkpoint(export_of(document), document.version()));
    }
  };
  add_versions(1, 5);
  add_versions(6, 110);
  EXPECT_EQ(files.list("/c")->size(), CibExport::kMostCheckpoints + 1);
  EXPECT_EQ(as_text(files.files["/c/cib-2.raw"].content), "<cib theirs/>");
  EXPECT_FALSE(files.status("/c/cib-10.raw"));
  EXPECT_THAT(std::string(as_text(files.files["/c/cib-11.raw"].content)), HasSubstr(R"(epoch="11")"));
}

TEST(OrderedRoot, TwoOrdersOfAttributesGiveTheSameText) {
  const std::string wanted =
      "<cib epoch=\"1\" admin_epoch=\"0\" a=\"&lt;&quot; \" z=\"\">\n  <status b=\"1\" a=\"2\"/>\n</cib>\n";
  EXPECT_EQ(with_ordered_root("<cib z=\"\" admin_epoch=\"0\" a=\"&lt;&quot; \" epoch=\"1\">\n  <status "
                              "b=\"1\" a=\"2\"/>\n</cib>\n"),
            wanted);
  EXPECT_EQ(with_ordered_root(wanted), wanted);
}

}  // namespace
}  // namespace systole::controller
