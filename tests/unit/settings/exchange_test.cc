// Nodes in a row exchange their tables over links that break, fill and open late.
#include "node/settings/exchange.h"

#include <gtest/gtest.h>

#include <array>
#include <deque>

#include "node/base/random.h"

namespace guccho::settings {
namespace {

constexpr size_t kNodes = 3;

// A link's number is the index of its peer.
struct Member final : Exchange::Host {
  bool has_room(Exchange::Link link) const override { return outbox.at(link).size() < 3; }
  void transmit(Exchange::Link link, const bus::LightFrame& frame) override {
    bus::append_light(outbox.at(link).emplace_back(), frame);
    if (frame.type == bus::LightFrame::Type::kSetting) ++sent_settings;
  }
  void apply_and_save() {
    for (const Setting& setting : table.pending()) table.settle(setting, true);
    saved = table.head();
  }

  Table table;
  Exchange exchange{*this};
  Sequence saved = 0;
  size_t sent_settings = 0;
  std::array<std::deque<std::string>, kNodes> outbox;
};

struct Row {
  static NodeId id_of(size_t index) { return Rng(index).node_id(); }

  void open(size_t at, size_t peer, bool is_encrypted = true) {
    members.at(at).exchange.open(peer, id_of(peer), is_encrypted);
  }
  void cut(size_t left) {
    for (const auto& [at, peer] : {std::pair(left, left + 1), std::pair(left + 1, left)}) {
      members.at(at).exchange.close(peer);
      members.at(at).outbox.at(peer).clear();
    }
  }
  void deliver(size_t from, size_t to) {
    std::deque<std::string>& frames = members.at(from).outbox.at(to);
    if (frames.empty()) return;
    Member& receiver = members.at(to);
    if (receiver.exchange.is_open(from)) {
      EXPECT_TRUE(receiver.exchange.receive(from, bus::decode_light(frames.front()).value(), receiver.table));
    }
    frames.pop_front();
  }
  void run(bool applies = true) {
    for (int round = 0; round < 200; ++round) {
      for (size_t from = 0; from < kNodes; ++from) {
        Member& member = members.at(from);
        if (applies) member.apply_and_save();
        member.exchange.flush(member.table, member.saved, true);
        for (size_t to = 0; to < kNodes; ++to) deliver(from, to);
      }
    }
  }
  Sequence receipt(size_t at, size_t peer) const { return members.at(at).exchange.find(id_of(peer))->receipt; }

  std::array<Member, kNodes> members;
};

void take_random_step(Row& row, Rng& rng) {
  const size_t left = rng.below(kNodes - 1);
  const auto [at, peer] = rng.below(2) == 0 ? std::pair(left, left + 1) : std::pair(left + 1, left);
  Member& member = row.members.at(at);
  const uint64_t choice = rng.below(40);
  if (choice == 0) return row.cut(left);
  if (choice < 4) return row.open(at, peer);
  if (choice < 8) return member.apply_and_save();
  if (choice < 28) return row.deliver(at, peer);
  if (choice < 32) {
    member.table.set("user " + std::to_string(rng.below(12)), std::string(rng.below(3), 'x'),
                     UnixMillis(Millis(rng.below(20))));
  }
  member.exchange.flush(member.table, member.saved, true);
}

TEST(SettingsExchange, AllTablesBecomeEqualAndThenTheLinksAreQuiet) {
  for (uint64_t seed = 0; seed < 300; ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    Row row;
    for (int step = 0; step < 400; ++step) take_random_step(row, rng);
    for (size_t left = 0; left + 1 < kNodes; ++left) {
      row.open(left, left + 1);
      row.open(left + 1, left);
    }
    row.run();
    Member& middle = row.members[1];
    for (const size_t other : {size_t{0}, size_t{2}}) {
      ASSERT_EQ(row.members.at(other).table.digest_of_values(), middle.table.digest_of_values());
      ASSERT_EQ(row.receipt(1, other), middle.table.head());
      middle.exchange.flush(middle.table, middle.saved, true);
      ASSERT_TRUE(middle.outbox.at(other).empty());
    }
  }
}

TEST(SettingsExchange, AReceiptWaitsForTheFileAndForTheApplication) {
  Row row;
  row.open(0, 1);
  row.open(1, 0);
  row.members[0].table.set("timeout", "5", {});
  Member& peer = row.members[1];
  row.run(false);
  peer.saved = peer.table.head();
  row.run(false);
  EXPECT_EQ(row.receipt(0, 1), 0);
  peer.apply_and_save();
  peer.saved = 0;
  row.run(false);
  EXPECT_EQ(row.receipt(0, 1), 0);
  row.run();
  EXPECT_EQ(row.receipt(0, 1), 1);
}

TEST(SettingsExchange, ANewLinkBetweenEqualTablesCarriesNoSetting) {
  Row row;
  for (Member& member : row.members) member.table.merge(make_setting("timeout", 5, "1"));
  row.open(0, 1);
  row.open(1, 0);
  row.run();
  EXPECT_EQ(row.members[0].sent_settings + row.members[1].sent_settings, 0);
}

TEST(SettingsExchange, APlainLinkCarriesNeitherTheSecretNorAnUnsharedSetting) {
  Row row;
  Table& table = row.members[0].table;
  table.set("hz", "5", {});
  table.unshare();
  table.set(std::string(kBusSecret), "secret", {});
  table.set("timeout", "5", {});
  row.open(0, 1, false);
  row.open(1, 0, false);
  row.run();
  EXPECT_EQ(row.members[0].sent_settings, 1);
  EXPECT_NE(row.members[1].table.find("timeout"), nullptr);
}

}  // namespace
}  // namespace guccho::settings
