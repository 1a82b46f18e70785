#include "cli/crm/bootstrap/keys/key_rotation.h"

#include <gmock/gmock.h>

#include "cli/crm/bootstrap/fake_site.h"
#include "ipc/systole.pb.h"

namespace systole::crm::bootstrap {
namespace {

// Members n1 and n2, remote nodes n3 and n4, and replicas on n2 and n3. After every write it checks that each
// member could connect to each node that is online.
class KeyedSite {
 public:
  KeyedSite() {
    EXPECT_EQ(site.run("n1", {"init", "-y", "-N", "n2"}), "");
    for (const char* host : {"n3", "n4"}) EXPECT_EQ(site.run("n1", {"add-remote", "-y", host}), "");
    for (const auto& [replica, host] : hosts_)
      site.machines[host].replica_keys[replica] = key_in("n1").for_replicas_on(host).own_file(replica);
    first_key = key_in("n1").fingerprint();
    for (const KeyedNode& node : nodes) connected_with[node.name] = first_key;
    site.on_key_change = [this] { expect_all_can_connect(); };
  }

  std::string rotate(const std::vector<std::string>& withdrawn = {}) {
    const KeyedCluster cluster{[this] { return nodes; }, [this](bool renew) { return report(renew); }};
    return site.run_parsed("n1",
                           {{}, [&](Operation& op) { return rotate_remote_key(op, cluster, withdrawn); }});
  }

  lrmd::KeyFile key_in(const std::string& member, const std::string& ending = "") {
    const std::string& content = site.machines[member].files.at(lrmd::kRemoteKeyPath + ending);
    return lrmd::KeyFile::parse(Bytes(content.begin(), content.end())).value();
  }
  std::vector<lrmd::KeyFile> keys_of(const std::string& member) {
    std::vector<lrmd::KeyFile> keys;
    for (const std::string ending : {"", lrmd::kNextKeyEnding, lrmd::kOldKeyEnding})
      if (site.machines[member].files.contains(lrmd::kRemoteKeyPath + ending))
        keys.push_back(key_in(member, ending));
    return keys;
  }
  // The key with which `member` gets a connection to `node`. 0: it gets none.
  std::uint64_t accepted(const std::string& member, const std::string& node) {
    const auto host = hosts_.find(node);
    for (const lrmd::KeyFile& key : keys_of(member)) {
      if (host == hosts_.end() ? key.own_file(node) == site.machines[node].files[lrmd::kRemoteKeyPath]
                               : key.for_replicas_on(host->second).own_file(node) ==
                                     site.machines[host->second].replica_keys[node])
        return key.fingerprint();
    }
    return 0;
  }
  void expect_only_one_key() {
    const std::uint64_t key = key_in("n1").fingerprint();
    EXPECT_NE(key, first_key);
    for (const char* member : {"n1", "n2"}) {
      ASSERT_EQ(keys_of(member).size(), 1U);
      for (const KeyedNode& node : nodes)
        EXPECT_TRUE(!node.online || (accepted(member, node.name) == key && connected_with[node.name] == key));
    }
  }

  FakeSite site;
  std::vector<KeyedNode> nodes{
      {"n3", "n3", true}, {"n4", "n4", true}, {"box-0", "", true}, {"box-1", "", true}};
  std::map<std::string, std::uint64_t> connected_with;
  std::uint64_t first_key = 0;
  ipc::NodeAnswer::State state_of_n2 = ipc::NodeAnswer::DONE;
  bool renews = true;

 private:
  void expect_all_can_connect() {
    for (const char* member : {"n1", "n2"}) {
      for (const KeyedNode& node : nodes)
        EXPECT_TRUE(!node.online || accepted(member, node.name) != 0) << node.name;
      // A replica may start on either member at any time.
      for (const char* host : {"n1", "n2"})
        EXPECT_GT(
            std::ranges::count(keys_of(member), key_in(host).fingerprint(), &lrmd::KeyFile::fingerprint), 0);
    }
  }

  ipc::Response report(bool renew) {
    ipc::Response answer;
    for (const std::string name : {"n1", "n2"}) {
      ipc::NodeAnswer& summary = *answer.add_answers();
      summary.set_node(name);
      summary.set_state(name == "n2" ? state_of_n2 : ipc::NodeAnswer::DONE);
      ipc::RemoteKeys::Member& member = *answer.mutable_remote_keys()->add_members();
      member.set_name(name);
      member.set_path(lrmd::kRemoteKeyPath);
      for (const lrmd::KeyFile& key : keys_of(name)) member.add_keys(key.fingerprint());
    }
    for (const KeyedNode& each : nodes) {
      if (!each.online) continue;
      ipc::RemoteKeys::Node& node = *answer.mutable_remote_keys()->add_nodes();
      node.set_name(each.name);
      node.set_holder("n1");
      node.set_replica_host(each.address.empty() ? hosts_.at(each.name) : "");
      node.set_accepts(accepted("n1", each.name));
      node.set_problem(node.accepts() == 0 ? "refused" : "");
      node.set_connected_with(connected_with[each.name]);
      if (renew && renews) connected_with[each.name] = node.accepts();
    }
    return answer;
  }

  std::map<std::string, std::string> hosts_{{"box-0", "n2"}, {"box-1", "n3"}};
};

TEST(RemoteKeyRotation, IsSafeWhereverItFailsAndTheNextRunWithdrawsEveryEarlierKey) {
  KeyedSite whole;
  ASSERT_EQ(whole.rotate(), "");
  whole.expect_only_one_key();
  for (const auto fault : {FakeSite::Fault::kRefused, FakeSite::Fault::kReplyLost}) {
    for (int call = 0; call < whole.site.calls; ++call) {
      SCOPED_TRACE(call);
      KeyedSite each;
      each.site.fault = fault;
      each.site.failing_call = call;
      EXPECT_NE(each.rotate(), "");
      const std::vector<lrmd::KeyFile> earlier = each.keys_of("n1");
      each.site.failing_call = -1;
      ASSERT_EQ(each.rotate(), "");
      each.expect_only_one_key();
      EXPECT_EQ(std::ranges::count(earlier, each.key_in("n1").fingerprint(), &lrmd::KeyFile::fingerprint), 0);
    }
  }
}

TEST(RemoteKeyRotation, RefusesBeforeAnyChangeWhatItCouldNotComplete) {
  const std::vector<std::pair<const char*, std::function<void(KeyedSite&)>>> obstacles{
      {"n2 would not get it", [](KeyedSite& s) { s.state_of_n2 = ipc::NodeAnswer::ABSENT; }},
      {"Cannot log in to n4", [](KeyedSite& s) { s.site.machines["n4"].reachable = false; }},
      {"on n3 is not the key of n4", [](KeyedSite& s) { s.nodes[1].address = "n3"; }},
      {"n2 has another key",
       [](KeyedSite& s) { s.site.machines["n2"].files[lrmd::kRemoteKeyPath] = "some other shared key"; }},
      {"There is no remote node, guest or replica n4",
       [](KeyedSite& s) { s.nodes.erase(s.nodes.begin() + 1); }}};
  for (const auto& [message, make] : obstacles) {
    KeyedSite keyed;
    make(keyed);
    const std::string before = keyed.site.snapshot();
    EXPECT_THAT(keyed.rotate({"n4"}), testing::HasSubstr(message));
    EXPECT_EQ(keyed.site.snapshot(), before) << message;
  }
}

TEST(RemoteKeyRotation, AWithdrawnNodeThatIsStoppedGetsNoKey) {
  KeyedSite keyed;
  keyed.nodes[1] = {"n4", "n4", false, true};
  ASSERT_EQ(keyed.rotate({"n4"}), "");
  keyed.expect_only_one_key();
  EXPECT_EQ(keyed.accepted("n1", "n4"), 0U);
  EXPECT_THAT(keyed.site.output, testing::HasSubstr("WARNING: n4 has no valid key"));
}

TEST(RemoteKeyRotation, DoesNotSucceedWhileAConnectionOfTheOldKeyIsOpen) {
  KeyedSite keyed;
  keyed.renews = false;
  EXPECT_THAT(keyed.rotate(), testing::HasSubstr("n3 keeps the connection with its old key"));
  EXPECT_THAT(keyed.site.run("n1", {"add-remote", "-y", "n3"}), testing::HasSubstr("unfinished rotation"));
}

}  // namespace
}  // namespace systole::crm::bootstrap
