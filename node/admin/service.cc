// The calls of the admin service.
#include "node/admin/service.h"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <future>

#include "node/admin/peer_groups.h"

namespace guccho::admin {
namespace {

namespace request = cluster::request;

constexpr Millis kWatchPeriod{100};
constexpr int kMaxWatches = 4;  // each keeps a thread
constexpr std::chrono::seconds kLongestWait{30};

grpc::Status refused(std::string text) {
  if (text.starts_with("ERR ")) text.erase(0, 4);
  return {grpc::StatusCode::FAILED_PRECONDITION, std::move(text)};
}
grpc::Status conflict(std::string text) {
  return {grpc::StatusCode::ABORTED, std::move(text)};
}
grpc::Status malformed(std::string text) {
  return {grpc::StatusCode::INVALID_ARGUMENT, std::move(text)};
}

// Its fields are all given; returns who is dead.
NodeId check_proof(FieldReader& fields, const v1::ProofOfDeath& proof) {
  const NodeId dead = fields.id(proof.node_id(), "proof.node_id");
  fields.require(!proof.incarnation().empty(), "proof.incarnation", "not given");
  fields.require(!proof.evidence().empty(), "proof.evidence", "not given");
  return dead;
}

// A process that ended, unlike these, may come back with its data.
bool proves_loss(const v1::ProofOfDeath& proof) {
  return proof.evidence() == "storage deleted" || proof.evidence() == "machine deleted";
}

// What changes all the time, taken out, so that a watch speaks only of facts.
void keep_facts(v1::NodeStatus& s) {
  s.clear_keys();
  s.clear_expiring_keys();
  s.clear_used_memory();
  s.clear_foreign_keys();
  s.clear_timeline_history();
  for (v1::SetAsideFile& file : *s.mutable_set_aside()) file.clear_age_seconds();
  for (v1::IncompleteReason& reason : *s.mutable_incomplete()) reason.clear_age_ms();
  s.mutable_memory()->clear_slot_bytes();
  s.mutable_memory()->clear_data_bytes();
  s.mutable_memory()->clear_data_limit();
  s.mutable_memory()->clear_evictable_keys();
  s.clear_replication_offset();
  if (s.has_migration()) {
    s.mutable_migration()->mutable_progress()->clear_keys_moved();
    s.mutable_migration()->mutable_progress()->clear_bytes_moved();
  }
  for (v1::Peer& peer : *s.mutable_peers()) peer.clear_replication_offset();
}

}  // namespace

void AdminService::stop() {
  const std::lock_guard lock(mutex_);
  stopped_ = true;
  stopping_.notify_all();
}

v1::NodeStatus AdminService::status_now() {
  v1::NodeStatus s;
  to_proto(host_.status(), fence_.term(), &s);
  return s;
}

grpc::Status AdminService::admit(FieldReader& fields, const v1::Guard& guard, View& view) {
  fields.require(guard.fencing_term() != 0, "guard.fencing_term", "not given");
  const NodeId meant = guard.node_id().empty() ? NodeId() : fields.id(guard.node_id(), "guard.node_id");
  if (!fields.ok()) return malformed(fields.problem());
  view = host_.status().view;
  if (view == nullptr) return refused("the node is starting");
  if (!meant.is_null() && meant != view->self().id) {
    return conflict(fmt::format("this is node {}, not {}", view->self().id.view(), meant.view()));
  }
  const Fence::Answer fence = fence_.check(guard.fencing_term());
  switch (fence.verdict) {
    case Fence::Verdict::kAccepted:
      return grpc::Status::OK;
    case Fence::Verdict::kDeposed:
      return {grpc::StatusCode::PERMISSION_DENIED, fence.text};
    case Fence::Verdict::kNotPersisted:
      return {grpc::StatusCode::INTERNAL, fence.text};
  }
  return {grpc::StatusCode::INTERNAL, "unknown verdict"};
}

grpc::Status AdminService::answer(grpc::ServerContext* context, const std::function<void(AdminHost::Done)>& act) {
  // Shared: the host may answer after this call has given up.
  const auto promise = std::make_shared<std::promise<Result<std::string>>>();
  std::future<Result<std::string>> future = promise->get_future();
  act([promise](Result<std::string> result) { promise->set_value(std::move(result)); });
  const auto now = std::chrono::system_clock::now();
  const auto until = std::min(context->deadline(), now + kLongestWait);
  if (future.wait_until(until) != std::future_status::ready) {
    return {grpc::StatusCode::DEADLINE_EXCEEDED, "the node did not finish in time; it may still do so"};
  }
  const Result<std::string> result = future.get();
  return result ? grpc::Status::OK : refused(result.error().text);
}

grpc::Status AdminService::carry_out(grpc::ServerContext* context, Decision decision) {
  if (decision.verdict == Decision::Verdict::kRefused) return refused(std::move(decision.reason));
  if (decision.verdict == Decision::Verdict::kConflict) return conflict(std::move(decision.reason));
  for (cluster::Request& request : decision.requests) {
    const grpc::Status status = answer(context, [&](AdminHost::Done done) {
      host_.submit(std::move(request),
                   [already_done = decision.already_done, done = std::move(done)](const cluster::Answer& result) {
                     done(!result && result.error().kind == already_done ? cluster::Answer("OK") : result);
                   });
    });
    if (!status.ok()) return status;
  }
  return grpc::Status::OK;
}

grpc::Status AdminService::Status(grpc::ServerContext*, const v1::StatusRequest* r, v1::NodeStatus* response) {
  const StatusFacts facts = host_.status();
  if (facts.view == nullptr) return {grpc::StatusCode::UNAVAILABLE, "the node is starting"};
  to_proto(facts, fence_.term(), response);
  group_peers(*r, *response);
  return grpc::Status::OK;
}

grpc::Status AdminService::Watch(grpc::ServerContext* context, const v1::WatchRequest*,
                                 grpc::ServerWriter<v1::NodeStatus>* writer) {
  std::unique_lock lock(mutex_);
  if (watches_ == kMaxWatches) {
    return {grpc::StatusCode::RESOURCE_EXHAUSTED, fmt::format("{} watches run already", kMaxWatches)};
  }
  ++watches_;
  std::string told;
  while (!stopped_ && !context->IsCancelled()) {
    lock.unlock();
    const v1::NodeStatus now = status_now();
    v1::NodeStatus facts = now;
    keep_facts(facts);
    std::string text = facts.SerializeAsString();
    const bool gone = text != told && !writer->Write(now);
    told = std::move(text);
    lock.lock();
    if (gone) break;
    stopping_.wait_for(lock, kWatchPeriod, [&] { return stopped_; });
  }
  --watches_;
  return grpc::Status::OK;
}

grpc::Status AdminService::Capabilities(grpc::ServerContext*, const v1::CapabilitiesRequest*,
                                        v1::CapabilitiesResponse* response) {
  for (const char* name : kCapabilities) response->add_names(name);
  return grpc::Status::OK;
}

grpc::Status AdminService::AcceptTerm(grpc::ServerContext*, const v1::AcceptTermRequest* r, v1::MutationResponse*) {
  FieldReader fields;
  View view;
  return admit(fields, r->guard(), view);  // which is where every call's term is remembered
}

grpc::Status AdminService::Meet(grpc::ServerContext* context, const v1::MeetRequest* r, v1::MutationResponse*) {
  FieldReader fields;
  request::Meet meet;
  meet.ip = fields.address(r->peer().host(), "peer.host");
  // Handshakes name the port that clients use, whichever it is; the bus port decides where the bus goes.
  meet.port = fields.port(r->peer().port() != 0 ? r->peer().port() : r->peer().tls_port(), "peer.port");
  meet.bus_port = fields.port(r->peer().bus_port(), "peer.bus_port");
  fields.require(meet.port != 0, "peer.port", "not given");
  if (!r->expected_id().empty()) meet.expected = fields.id(r->expected_id(), "expected_id");
  View view;
  if (const auto s = admit(fields, r->guard(), view); !s.ok()) return s;
  return carry_out(context, {.requests = {meet}});
}

grpc::Status AdminService::AssignSlots(grpc::ServerContext* context, const v1::AssignSlotsRequest* r,
                                       v1::MutationResponse*) {
  FieldReader fields;
  const SlotSet wanted = fields.slots(r->slots(), "slots");
  View view;
  if (const auto s = admit(fields, r->guard(), view); !s.ok()) return s;
  return carry_out(context, decide_assignment(*view, wanted, ConfigEpoch(r->config_epoch())));
}

grpc::Status AdminService::Replicate(grpc::ServerContext* context, const v1::ReplicateRequest* r,
                                     v1::MutationResponse*) {
  FieldReader fields;
  const NodeId primary = fields.id(r->primary_id(), "primary_id");
  View view;
  if (const auto s = admit(fields, r->guard(), view); !s.ok()) return s;
  return carry_out(context, decide_replication(*view, primary));
}

grpc::Status AdminService::Failover(grpc::ServerContext* context, const v1::FailoverRequest* r, v1::MutationResponse*) {
  using Mode = request::Failover::Mode;
  FieldReader fields;
  const bool takeover = r->mode() == v1::FAILOVER_MODE_TAKEOVER;
  const bool force = r->mode() == v1::FAILOVER_MODE_FORCE;
  fields.require(takeover || force || r->mode() == v1::FAILOVER_MODE_GRACEFUL, "mode", "not given or not known");
  FailoverOrder order{.mode = takeover ? Mode::kTakeover : force ? Mode::kForce : Mode::kDefault};
  if (takeover) {
    fields.require(r->has_proof(), "proof", "demanded by a takeover");
    if (r->has_proof()) order.dead = check_proof(fields, r->proof());
    order.is_data_gone = proves_loss(r->proof());
    for (const std::string& id : r->proof().ended_voter_ids()) {
      order.ended_voters.push_back(fields.id(id, "proof.ended_voter_ids"));
    }
  } else if (force && !r->proof().node_id().empty()) {
    order.dead = fields.id(r->proof().node_id(), "proof.node_id");
  }
  View view;
  if (const auto s = admit(fields, r->guard(), view); !s.ok()) return s;
  return carry_out(context, decide_failover(*view, std::move(order)));
}

grpc::Status AdminService::Forget(grpc::ServerContext* context, const v1::ForgetRequest* r, v1::MutationResponse*) {
  FieldReader fields;
  const NodeId id = fields.id(r->forget_id(), "forget_id");
  if (r->has_proof()) {
    check_proof(fields, r->proof());
    // One that is about somebody else proves nothing here, and is no state that could change.
    fields.require(r->proof().node_id() == r->forget_id(), "proof.node_id", "is not forget_id");
    fields.require(proves_loss(r->proof()), "proof.evidence", "does not say that the data is gone");
  }
  View view;
  if (const auto s = admit(fields, r->guard(), view); !s.ok()) return s;
  return carry_out(context, decide_forgetting(*view, id, r->has_proof()));
}

grpc::Status AdminService::GetConfig(grpc::ServerContext*, const v1::GetConfigRequest* r,
                                     v1::GetConfigResponse* response) {
  const std::vector<std::string_view> patterns(r->patterns().begin(), r->patterns().end());
  for (const auto& [name, value] : host_.config_get(patterns)) (*response->mutable_values())[name] = value;
  return grpc::Status::OK;
}

grpc::Status AdminService::SetConfig(grpc::ServerContext* context, const v1::SetConfigRequest* r,
                                     v1::MutationResponse*) {
  FieldReader fields;
  fields.require(!r->values().empty(), "values", "none given");
  View view;
  if (const auto s = admit(fields, r->guard(), view); !s.ok()) return s;
  return answer(context, [&](AdminHost::Done done) {
    host_.config_set({r->values().begin(), r->values().end()}, r->rewrite(), std::move(done));
  });
}

grpc::Status AdminService::ReloadCertificates(grpc::ServerContext* context, const v1::ReloadRequest* r,
                                              v1::MutationResponse*) {
  FieldReader fields;
  View view;
  if (const auto s = admit(fields, r->guard(), view); !s.ok()) return s;
  return answer(context, [&](AdminHost::Done done) { host_.reload_certificates(std::move(done)); });
}

grpc::Status AdminService::SetLiveSettings(grpc::ServerContext* context, const v1::SetLiveSettingsRequest* r,
                                           v1::MutationResponse*) {
  FieldReader fields;
  View view;
  if (const auto s = admit(fields, r->guard(), view); !s.ok()) return s;
  return answer(context,
                [&](AdminHost::Done done) { host_.set_live_settings(r->text(), r->only_check(), std::move(done)); });
}

grpc::Status AdminService::GetLiveSettings(grpc::ServerContext*, const v1::GetLiveSettingsRequest*,
                                           v1::GetLiveSettingsResponse* response) {
  response->set_text(host_.live_settings());
  return response->text().empty() ? refused("the node was started without live-settings-file") : grpc::Status::OK;
}

grpc::Status AdminService::Drain(grpc::ServerContext* context, const v1::DrainRequest* r, v1::MutationResponse*) {
  FieldReader fields;
  View view;
  if (const auto s = admit(fields, r->guard(), view); !s.ok()) return s;
  return answer(context, [&](AdminHost::Done done) { host_.drain(std::move(done)); });
}

grpc::Status AdminService::Shutdown(grpc::ServerContext*, const v1::ShutdownRequest* r, v1::MutationResponse*) {
  FieldReader fields;
  View view;
  if (const auto s = admit(fields, r->guard(), view); !s.ok()) return s;
  host_.shutdown(r->hand_over());
  return grpc::Status::OK;
}

}  // namespace guccho::admin
