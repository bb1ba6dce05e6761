// A model of node/runtime/shutdown.cc and hand_over.cc.
#include "tests/sim/keyed/orderly_stop.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

namespace guccho::sim {
namespace {

constexpr Millis kShutdownTimeout{10'000};
constexpr Millis kLeastWait{1000};
constexpr Millis kStopPoll{20};

class OrderlyStop : public std::enable_shared_from_this<OrderlyStop> {
 public:
  using Action = std::function<void()>;

  OrderlyStop(KeyedCluster& cluster, KeyedNode& node, Millis linger)
      : cluster_(cluster), node_(node), run_(node.incarnation()), linger_(linger), began_(cluster.now()) {}

  void begin() {
    deadline_ = cluster_.now() + kShutdownTimeout;
    hand_over([this] {
      deadline_ += linger_;
      wait(cluster_.now() + linger_, [] { return false; }, [this] { hand_over([this] { wait_for_replicas(); }); });
    });
  }

 private:
  void wait(Instant until, const std::function<bool()>& is_over, const Action& then) {
    if (node_.incarnation() != run_) return;
    if (!node_.frozen() && (cluster_.now() >= until || is_over())) return then();
    cluster_.after(kStopPoll, [self = shared_from_this(), until, is_over, then] { self->wait(until, is_over, then); });
  }

  void hand_over(const Action& then) {
    std::vector<KeyedNode*> heirs = node_.synced_replicas();
    std::erase_if(heirs, [this](const KeyedNode* heir) {
      return heir->is_stopping() || heir->link.is_stalled() || !cluster_.reaches(node_, *heir);
    });
    if (heirs.empty() || node_.view()->self().slot_count == 0) return then();
    KeyedNode* heir = std::ranges::max(heirs, {}, [](const KeyedNode* node) { return node->data().end(); });
    const auto is_refused = std::make_shared<bool>(false);
    heir->request(cluster::request::Failover{}, [is_refused](const cluster::Answer& answer) { *is_refused = !answer; });
    const auto is_over = [this, is_refused, id = heir->id()] {
      const cluster::View& view = *node_.view();
      const cluster::NodeView* chosen = view.find(id);
      const bool is_gone = chosen == nullptr || (!chosen->link_up && chosen->has(bus::kFlagPfail | bus::kFlagFail));
      return *is_refused || is_gone || !view.self().is_primary() || view.down_reason == cluster::DownReason::kMinority;
    };
    wait(deadline_, is_over, then);
  }

  void wait_for_replicas() {
    node_.refuse_writes();
    const auto have_all = [this] {
      return std::ranges::none_of(cluster_.nodes(), [this](const KeyedNode* replica) {
        return replica->link.is_fed_by(node_) && replica->data().end() < node_.data().end();
      });
    };
    wait(std::max(deadline_, cluster_.now() + kLeastWait), have_all, [this] {
      if (node_.link.state() != ReplicaLink::State::kLoading) node_.files.save(true);
      // Without files, the stop also ends what an earlier fault has left to be set aside.
      cluster_.as_stop(node_.files.mode() == Persistence::kNone ? Instant() : began_, [this] { node_.stop(false); });
      cluster_.note_step(node_, "a process ends");
    });
  }

  KeyedCluster& cluster_;
  KeyedNode& node_;
  const uint32_t run_;
  const Millis linger_;
  const Instant began_;
  Instant deadline_{};
};

}  // namespace

void stop_in_order(KeyedCluster& cluster, KeyedNode& node, Millis linger) {
  if (!node.is_loaded()) return node.stop(false);
  if (node.is_stopping()) return;
  node.set_stopping();
  std::make_shared<OrderlyStop>(cluster, node, linger)->begin();
}

}  // namespace guccho::sim
