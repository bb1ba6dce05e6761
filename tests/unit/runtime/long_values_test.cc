// Long requests share one buffer, and long replies leave straight from the store.
#include "node/base/random.h"
#include "tests/unit/runtime/rig.h"

namespace guccho::runtime::testing {
namespace {

class LongValuesTest : public Rig {
 protected:
  static std::string letters(size_t size, uint64_t seed) {
    Rng random(seed);
    std::string text(size, ' ');
    for (char& each : text) each = static_cast<char>('a' + random.next() % 26);
    return text;
  }
  static std::string set(std::string_view key, std::string_view value) {
    resp::Buffer bytes;
    const std::string_view request[] = {"SET", key, value};
    resp::append_request(bytes, request);
    return std::string(bytes.view());
  }
  static std::string bulk(const std::string& value) {
    return "$" + std::to_string(value.size()) + "\r\n" + value + "\r\n";
  }
  void store(std::string_view key, std::string_view value) {
    worker(0).databases()[Database()].set_string({key_slot(key), key}, value, {});
  }
  // Takes turns until no more bytes come.
  std::string drain(const Client& client) {
    std::string bytes;
    for (size_t before = 1; before != bytes.size();) {
      before = bytes.size();
      settle();
      bytes += client.read_bytes();
    }
    return bytes;
  }
  // Whether a long reply is in the socket as soon as its command has run.
  bool leaves_at_once(const Client& client) {
    const std::string_view get[] = {"GET", "b"};
    Connection& c = *worker(0).find_connection(client.id);
    worker(0).executor().execute(*commands::resolve(get), get, key_slot("b"), {}, &c, c.replies.target());
    return !client.read_bytes().empty();
  }
};

TEST_F(LongValuesTest, RequestsOfTwoClientsThatArriveInPiecesStayApart) {
  const std::array clients = {connect(0), connect(0)};
  const std::vector<size_t> sizes = {9'000, 20'000, 5, 40'000, 400'000, 9'000, 33'000};
  std::array<std::string, 2> requests;
  for (size_t i = 0; i < 2 * sizes.size(); ++i)
    requests[i % 2] += set("{b}" + std::to_string(i), letters(sizes[i / 2], i));
  std::array<size_t, 2> sent{};
  for (Rng random(1); sent[0] < requests[0].size() || sent[1] < requests[1].size(); turn(0)) {
    for (size_t i = 0; i < 2; ++i) {
      const std::string_view piece = std::string_view(requests[i]).substr(sent[i], random.next() % 30'000);
      sent[i] += piece.size() - clients[i].write_some(piece).size();
    }
  }
  for (const Client& client : clients) EXPECT_EQ(drain(client).size(), sizes.size() * 5);
  for (size_t i = 0; i < 2 * sizes.size(); ++i) {
    clients[0].write("GET {b}" + std::to_string(i));
    EXPECT_TRUE(drain(clients[0]) == bulk(letters(sizes[i / 2], i))) << i;
  }
}

TEST_F(LongValuesTest, AReplyKeepsTheOldValueHoweverMuchTheSocketTook) {
  for (const size_t size : {40'000, 300'000, 1'500'000}) {
    const std::string value = letters(size, size);
    store("b", value);
    const Client client = connect(0);
    client.write("PING;GET b;GET b;GET a;GET b;SET b new;GET b");
    const std::string whole = bulk(value);
    EXPECT_TRUE(drain(client) == "+PONG\r\n" + whole + whole + "$-1\r\n" + whole + "+OK\r\n$3\r\nnew\r\n") << size;
  }
}

TEST_F(LongValuesTest, NoReplyPassesTheFenceOrWaitingNews) {
  store("b", letters(40'000, 1));
  EXPECT_TRUE(leaves_at_once(connect(0)));
  node.fence.set_loss_pending(true);
  EXPECT_FALSE(leaves_at_once(connect(0)));
  node.fence.set_loss_pending(false);
  worker(0).mailbox().to(1).invalidations.push_back({.client = 1, .key = "b"});
  EXPECT_FALSE(leaves_at_once(connect(0)));
}

TEST_F(LongValuesTest, NoReplyPassesAWriteThatTheLogLacks) {
  store("b", letters(40'000, 1));
  const std::string_view write[] = {"DEL", "{b}other"};
  worker(0).log_batch().add(Database(), write);
  EXPECT_FALSE(leaves_at_once(connect(0)));
}

}  // namespace
}  // namespace guccho::runtime::testing
