// The blocking client against a socket that misbehaves.
#include "node/net/client.h"

#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include "node/net/sockets.h"

namespace guccho::net {
namespace {

class ClientTest : public testing::Test {
 protected:
  ClientTest() {
    config::Config config;
    config.bind = {"127.0.0.1"};
    listener_ = Descriptor(listen_tcp(config, 0).value().at(0));
    const std::string address = local_address(listener_.get());
    port_ = static_cast<uint16_t>(std::stoi(address.substr(address.find(':') + 1)));
  }

  // The server sends `bytes` and then stays silent.
  Client connected(Client::Options options, std::string_view bytes) {
    Client client(std::move(options));
    EXPECT_TRUE(client.connect("127.0.0.1", port_));
    pollfd pending{.fd = listener_.get(), .events = POLLIN};
    ::poll(&pending, 1, 10'000);
    server_ = Stream::plain(accept_one(listener_.get()).fd);
    EXPECT_EQ(server_.write(bytes).bytes, bytes.size());
    return client;
  }

  Descriptor listener_;
  Stream server_;
  uint16_t port_ = 0;
};

TEST_F(ClientTest, AnErrorReplyLeavesTheConnectionWhole) {
  Client client = connected({.name = "there", .patience = Millis::max()}, "-NOPERM no\r\n$2\r\nab\r\n");
  EXPECT_EQ(client.call({"GET", "a"}).error().text, "there answers: NOPERM no");
  EXPECT_EQ(client.call({"GET", "b"}).value(), "$2\r\nab\r\n");
}

TEST_F(ClientTest, SilenceBreaksItForGood) {
  Client client = connected({.patience = Millis::max()}, "$2\r\na");
  client.set_patience(Millis(20));
  EXPECT_EQ(client.reply().error().text, "no answer within 20 ms");
  EXPECT_FALSE(client.send({"PING"}));
  EXPECT_EQ(client.failure(), Client::Failure::kRead);
}

TEST_F(ClientTest, AServerThatNeverReadsFailsTheWrite) {
  Client client = connected({.patience = Millis::max()}, "");
  client.set_patience(Millis(20));
  const std::string megabyte(size_t{1} << 20, 'x');
  for (int i = 0; i < 256 && client.write(megabyte);) ++i;
  EXPECT_EQ(client.failure(), Client::Failure::kWrite);
}

TEST_F(ClientTest, AReplyAboveTheLimitIsRefused) {
  Client client = connected({.patience = Millis::max(), .most_input = 100}, "+" + std::string(200, 'x'));
  EXPECT_EQ(client.reply().error().text, "its answer is too long");
}

TEST_F(ClientTest, AnUnknownInterfaceInAnAddressIsRefused) {
  config::Config config;
  config.bind = {"::1%nosuch"};
  EXPECT_FALSE(listen_tcp(config, 0));
}

TEST_F(ClientTest, AStopEndsTheWait) {
  Wakeup stop;
  Client client = connected({.patience = Millis::max(), .node_stops = &stop}, "");
  stop.notify();
  EXPECT_EQ(client.reply().error().text, "this node stops");
}

}  // namespace

}  // namespace guccho::net
