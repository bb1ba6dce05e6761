// Keeps a Lease: asks the API server what LeaseState wants to know.
#include "operator/backend/kubernetes/api/lease.h"

#include <fmt/format.h>

#include "node/base/log.h"
#include "node/base/random.h"
#include "operator/backend/kubernetes/api/exchange.h"
#include "operator/model/print.h"

namespace guccho::ops::kube {
namespace {

using nlohmann::json;

constexpr Millis kCall{2'000};
// An admission webhook may delay a write. After one that took this long, there is still time for another try.
constexpr Millis kWrite = LeaseState::kRenewDeadline / 2;

// The API takes these times with exactly six digits after the second.
std::string micro_time() {
  const auto wall = std::chrono::system_clock::now().time_since_epoch();
  std::string text = time_text(UnixMillis(std::chrono::duration_cast<Millis>(wall)));
  return text.replace(text.size() - 1, 1, "000Z");
}

// Fields that are missing or of another type count as not set, as after a release.
LeaseRecord record_of(const json& lease) {
  LeaseRecord out{.version = version_of(lease)};
  const auto spec = lease.find("spec");
  if (spec == lease.end() || !spec->is_object()) return out;
  const auto holder = spec->find("holderIdentity");
  if (holder != spec->end() && holder->is_string()) out.holder = holder->get<std::string>();
  const auto transitions = spec->find("leaseTransitions");
  if (transitions != spec->end() && transitions->is_number_integer()) out.transitions = transitions->get<int64_t>();
  const auto seconds = spec->find("leaseDurationSeconds");
  if (seconds != spec->end() && seconds->is_number_integer())
    out.duration = std::chrono::seconds(seconds->get<int32_t>());
  return out;
}

// What else is in the Lease stays.
void write_record(const LeaseRecord& record, json& lease) {
  json& spec = lease["spec"];
  if (!spec.is_object()) spec = json::object();
  const bool takeover =
      spec.value("leaseTransitions", json()) != record.transitions || !spec.contains("holderIdentity");
  spec["renewTime"] = micro_time();
  if (takeover) spec["acquireTime"] = spec["renewTime"];
  spec["leaseTransitions"] = record.transitions;
  spec["leaseDurationSeconds"] = std::chrono::duration_cast<std::chrono::seconds>(record.duration).count();
  if (record.holder.empty()) {
    spec.erase("holderIdentity");
  } else {
    spec["holderIdentity"] = record.holder;
  }
  if (!record.version.empty()) lease["metadata"]["resourceVersion"] = record.version;
}

}  // namespace

KubernetesLeadership::KubernetesLeadership(Client& client, Options options)
    : client_(client),
      options_(std::move(options)),
      identity_(fmt::format("{}_{:016x}", options_.name, random_seed())),
      state_(identity_),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

KubernetesLeadership::~KubernetesLeadership() {
  thread_.request_stop();
  thread_.join();
  release();
}

Result<FencingTerm> KubernetesLeadership::term() {
  const std::lock_guard lock(mutex_);
  return state_.term(now());
}

Result<FencingTerm> KubernetesLeadership::outgrow(FencingTerm seen, const CallContext& call) {
  std::unique_lock lock(mutex_);
  if (auto ok = state_.outgrow(seen, now()); !ok) return std::unexpected(std::move(ok.error()));
  hurry_ = true;
  changed_.notify_all();
  const auto decided = [&] {
    const auto term = state_.term(now());
    return !term || *term > seen;
  };
  if (!changed_.wait_for(lock, call.stop, call.timeout, decided)) {
    return fail(fmt::format("the Lease could not be raised above the term {} in time", seen.value));
  }
  return state_.term(now());
}

void KubernetesLeadership::run(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    std::unique_lock lock(mutex_);
    const LeaseAct act = state_.next(now());
    if (act.kind == LeaseAct::Kind::kWait) {
      changed_.wait_for(lock, stop, act.until - now(), [&] { return hurry_; });
      hurry_ = false;
      continue;
    }
    lock.unlock();
    carry_out(act);
    report();
    changed_.notify_all();
  }
}

// A call is not cut short by a stop, since a write without an answer could not be released afterwards.
void KubernetesLeadership::carry_out(const LeaseAct& act) {
  if (act.kind == LeaseAct::Kind::kRead) {
    read();
  } else {
    store(act);
  }
}

void KubernetesLeadership::read() {
  auto lease = client_.get(kLeases, options_.lease, {kCall, {}});
  const std::lock_guard lock(mutex_);
  if (lease) {
    state_.saw(record_of(*lease), now());
    object_ = std::move(*lease);
  } else if (lease.error().kind == Failure::kNotFound) {
    state_.saw(std::nullopt, now());
  } else {
    state_.failed(lease.error(), now());
  }
}

void KubernetesLeadership::store(const LeaseAct& act) {
  const bool create = act.kind == LeaseAct::Kind::kCreate;
  json wanted = create
                    ? json{{"metadata", {{"namespace", options_.lease.namespace_name}, {"name", options_.lease.name}}}}
                    : object_;
  write_record(act.record, wanted);
  const Instant sent = now();
  auto lease = create ? client_.create(kLeases, std::move(wanted), {kWrite, {}})
                      : client_.replace(kLeases, std::move(wanted), {kWrite, {}});
  const std::lock_guard lock(mutex_);
  if (!lease) {
    state_.failed(lease.error(), now());
    return;
  }
  LeaseRecord stored = act.record;
  stored.version = version_of(*lease);
  object_ = std::move(*lease);
  state_.stored(stored, sent);
}

void KubernetesLeadership::release() {
  const auto free = state_.release(now());
  if (!free) return;
  write_record(*free, object_);
  const auto released = client_.replace(kLeases, object_, {kCall, {}});
  if (!released) log::warning("the Lease {} was not released: {}", options_.lease.str(), released.error().text);
}

void KubernetesLeadership::report() {
  const auto present = term();
  if (present.has_value() == reported_leading_) return;
  reported_leading_ = present.has_value();
  if (present) {
    log::notice("{} leads with the term {}", identity_, present->value);
  } else {
    log::warning("{} does not lead any more: {}", identity_, present.error().text);
  }
  if (options_.changed) options_.changed(reported_leading_);
}

}  // namespace guccho::ops::kube
