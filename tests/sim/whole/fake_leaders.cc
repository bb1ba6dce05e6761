// The fake world's resource, and the operators that lead it or believe that they do.
#include <algorithm>
#include <utility>

#include "tests/sim/whole/fake_world.h"

namespace guccho::ops {
namespace {

class NoSubscription : public Subscription {};

}  // namespace

Result<std::vector<ObjectKey>> FakeWorld::list(const CallContext&) {
  return has_resource_ ? std::vector<ObjectKey>{resource_.key} : std::vector<ObjectKey>{};
}

Result<std::optional<RedisCluster>> FakeWorld::get(const ObjectKey& key, const CallContext& call) {
  if (dead() || call.stop.stop_requested()) return fail("the store does not answer");
  if (!has_resource_ || resource_.key != key) return std::optional<RedisCluster>();
  return std::optional<RedisCluster>(resource_);
}

Answer FakeWorld::write_status(RedisCluster& cluster, const CallContext&) {
  interrupt();
  if (dead()) return Answer::unanswered("this operator is dead");
  if (cluster.uid != resource_.uid) return Answer::conflict("another object");
  if (cluster.version != resource_.version) return Answer::conflict("it changed since it was read");
  resource_.status = cluster.status;
  resource_.version = cluster.version = std::to_string(++version_);
  ++status_writes_;
  return Answer::accepted();
}

std::unique_ptr<Subscription> FakeWorld::watch(std::function<void(const ObjectKey&)> changed) {
  if (has_resource_) changed(resource_.key);
  return std::make_unique<NoSubscription>();
}

Result<FencingTerm> FakeWorld::term() {
  if (!seat().leads) return fail("another operator leads");
  return seat().own;
}

Result<FencingTerm> FakeWorld::outgrow(FencingTerm seen, const CallContext&) {
  if (!seat().leads || seat().own != lease_) {
    seat().leads = false;
    return fail("another operator leads");
  }
  lease_.value = std::max(lease_.value, seen.value + 1);
  return seat().own = lease_;
}

void FakeWorld::take_lead() {
  ++lease_.value;
  seat().own = lease_;
  seat().leads = true;
}

void FakeWorld::interrupt() {
  if (!before_act) return;
  const int interrupted = acting_;
  std::exchange(before_act, nullptr)();
  acting_ = interrupted;
}

}  // namespace guccho::ops
