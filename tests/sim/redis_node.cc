// The answers of a Redis node on the cluster bus.
#include "tests/sim/redis_node.h"

#include <algorithm>
#include <memory>
#include <variant>
#include <vector>

namespace guccho::sim {
namespace {

class RedisCore final : public Core {
 public:
  explicit RedisCore(const NodeId& id) {
    header_.type = bus::MessageType::kPong;
    header_.sender = id;
    header_.port = 6379;
    header_.bus_port = 16379;
    header_.flags = bus::kFlagPrimary | bus::kFlagMyself;
    header_.cluster_ok = true;
  }

  cluster::Effects step(Instant /*now*/, UnixMillis /*wall*/, const cluster::Event& event) override {
    cluster::Effects effects;
    const auto* received = std::get_if<cluster::MessageReceived>(&event);
    if (received == nullptr) return effects;
    const bus::Header& asked = received->message->header;
    header_.current_epoch = std::max(header_.current_epoch, asked.current_epoch);
    if (asked.type == bus::MessageType::kPing || asked.type == bus::MessageType::kMeet) {
      effects.immediate.emplace_back(
          cluster::SendMessage{received->link, std::make_shared<const bus::Message>(header_, bus::PingBody())});
    }
    return effects;
  }
  std::vector<cluster::Effect> signs_of_life(Micros /*waited*/) const override { return {}; }

 private:
  bus::Header header_;
};

}  // namespace

void RedisNode::start() {
  start_core([](const cluster::Config&, const Disk&, const NodeId& id, Rng) -> Result<std::unique_ptr<Core>> {
    return std::make_unique<RedisCore>(id);
  });
}

}  // namespace guccho::sim
