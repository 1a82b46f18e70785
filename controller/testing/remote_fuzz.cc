// Both sides of a connection to a remote node, under whatever the other sends: the CIB stays well-formed, and
// gets nothing but that node's state. Each piece of the input: who receives it and how much time follows (1
// byte), its length (1 byte), and a message of that length.
#include "base/check.h"
#include "controller/testing/remote_pair.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace systole;              // NOLINT
  using namespace systole::controller;  // NOLINT
  RemotePair pair;
  const auto connection = pair.connect(1);
  const std::string configuration = cib::to_xml(pair.document.section("configuration"));
  connection->perform(RemotePair::order("start", 1));
  while (size >= 2) {
    const std::size_t length = std::min<std::size_t>(data[1], size - 2);
    if ((data[0] & 2U) != 0) connection->report_again();
    pair.inject((data[0] & 1U) != 0, std::string(data + 2, data + 2 + length));
    pair.loop.run_for(Milliseconds(data[0] / 4));
    data += 2 + length;
    size -= 2 + length;
  }
  pair.loop.run_for(Milliseconds(20));
  check(cib::to_xml(pair.document.section("configuration")) == configuration,
        "the configuration is unchanged");
  check(pair.document.section("status").first_child() == pair.state() && !pair.state().next_sibling(),
        "the status has no other node");
  check(cib::Document::parse(pair.document.serialize()).has_value(), "the CIB can be read again");
  return 0;
}
