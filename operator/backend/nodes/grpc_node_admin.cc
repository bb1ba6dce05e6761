// The gRPC client of the nodes' admin service. Deadlines, cancellation and the meaning of status codes live here; the
// messages are translated in translate.cc.
#include "operator/backend/nodes/grpc_node_admin.h"

#include <fmt/format.h>
#include <grpcpp/grpcpp.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>

#include "guccho/admin/v1/admin.grpc.pb.h"
#include "node/base/clock.h"
#include "node/base/clock_skew.h"
#include "operator/backend/nodes/translate.h"
#include "operator/backend/nodes/view_exchange.h"

namespace guccho::ops {
namespace {

namespace wire = admin::v1;

constexpr int kReconnectMillis = 100;
// With gRPC's defaults, a server closes the connection of a client that pings more often than every five minutes.
constexpr int kKeepaliveMillis = 360'000;
// In a larger cluster a few nodes are asked first, and the others wait for them for at most a tenth of the timeout.
constexpr size_t kMostNodesWithoutSamples = 32;

// A context with the call's deadline, cancelled when a stop is requested meanwhile.
class BoundedContext {
 public:
  explicit BoundedContext(const CallContext& call) : on_stop_(call.stop, [this] { context_.TryCancel(); }) {
    context_.set_deadline(std::chrono::system_clock::now() + call.timeout);
  }
  grpc::ClientContext* get() { return &context_; }

 private:
  grpc::ClientContext context_;
  std::stop_callback<std::function<void()>> on_stop_;
};

// The table at the head of admin.proto.
Answer answer_of(const grpc::Status& status) {
  switch (status.error_code()) {
    case grpc::StatusCode::OK:
      return Answer::accepted();
    case grpc::StatusCode::ABORTED:
      return Answer::conflict(status.error_message());
    case grpc::StatusCode::PERMISSION_DENIED:
      return Answer::fenced(status.error_message());
    case grpc::StatusCode::FAILED_PRECONDITION:
    case grpc::StatusCode::INVALID_ARGUMENT:
    case grpc::StatusCode::UNAUTHENTICATED:
    case grpc::StatusCode::UNIMPLEMENTED:
      return Answer::refused(status.error_message());
    default:
      return Answer::unanswered(status.error_message());
  }
}

std::unexpected<Error> silence(const NodeRef& node, const grpc::Status& status) {
  return fail(fmt::format("{}: {}", node.admin, status.error_message()));
}

// An address that went to a node of another cluster is reached with that one's credentials, on a channel of its own.
std::string channel_key(const NodeRef& node) {
  const AdminCredentials* secret = node.credentials.get();
  return secret ? node.admin + '\n' + secret->authority + secret->certificate : node.admin;
}

class GrpcNodeAdmin final : public NodeAdmin {
 public:
  explicit GrpcNodeAdmin(ChannelLifetimes lifetimes) : lifetimes_(lifetimes) {}

  void set_term(FencingTerm term) override {
    uint64_t known = term_.load();
    while (known < term.value && !term_.compare_exchange_weak(known, term.value)) {
    }
  }

  std::vector<Result<NodeStatus>> status(std::span<const NodeRef> nodes, const CallContext& call) override;

  void disconnect(const NodeRef& node) override {
    const std::lock_guard lock(mutex_);
    targets_.erase(channel_key(node));
  }

  Answer accept_term(const NodeRef& node, const CallContext& call) override {
    return mutate(&Stub::AcceptTerm, wire::AcceptTermRequest(), node, call);
  }

  Answer meet(const NodeRef& node, const Endpoints& peer, const NodeId& expected, const CallContext& call) override {
    wire::MeetRequest request;
    if (!expected.is_null()) request.set_expected_id(expected.str());
    request.mutable_peer()->set_host(peer.host);
    request.mutable_peer()->set_port(peer.port);
    request.mutable_peer()->set_tls_port(peer.tls_port);
    request.mutable_peer()->set_bus_port(peer.bus_port);
    return mutate(&Stub::Meet, request, node, call);
  }

  Answer assign_slots(const NodeRef& node, std::span<const SlotRange> slots, ConfigEpoch epoch,
                      const CallContext& call) override {
    wire::AssignSlotsRequest request;
    to_proto(slots, request.mutable_slots());
    request.set_config_epoch(epoch.value);
    return mutate(&Stub::AssignSlots, request, node, call);
  }

  Answer replicate(const NodeRef& node, const NodeId& primary, const CallContext& call) override {
    wire::ReplicateRequest request;
    request.set_primary_id(primary.str());
    return mutate(&Stub::Replicate, request, node, call);
  }

  Answer failover(const NodeRef& node, FailoverMode mode, const ProofOfDeath* proof, const CallContext& call) override {
    wire::FailoverRequest request;
    request.set_mode(to_proto(mode));
    if (proof) *request.mutable_proof() = to_proto(*proof);
    return mutate(&Stub::Failover, request, node, call);
  }

  Answer forget(const NodeRef& node, const NodeId& forgotten, const ProofOfDeath* proof,
                const CallContext& call) override {
    wire::ForgetRequest request;
    request.set_forget_id(forgotten.str());
    if (proof) *request.mutable_proof() = to_proto(*proof);
    return mutate(&Stub::Forget, request, node, call);
  }

  Answer set_config(const NodeRef& node, const std::map<std::string, std::string>& values,
                    const CallContext& call) override {
    wire::SetConfigRequest request;
    request.mutable_values()->insert(values.begin(), values.end());
    return mutate(&Stub::SetConfig, request, node, call);
  }

  Answer set_live_settings(const NodeRef& node, const std::string& text, bool only_check,
                           const CallContext& call) override {
    wire::SetLiveSettingsRequest request;
    request.set_text(text);
    request.set_only_check(only_check);
    return mutate(&Stub::SetLiveSettings, request, node, call);
  }

  Result<std::string> live_settings(const NodeRef& node, const CallContext& call) override {
    wire::GetLiveSettingsResponse response;
    BoundedContext context(call);
    const auto done = stub(node)->GetLiveSettings(context.get(), {}, &response);
    if (!done.ok()) return silence(node, done);
    return response.text();
  }

  Answer migrate(const NodeRef& node, const MigrationOrder& order, const CallContext& call) override {
    wire::MigrateRequest request;
    request.set_migration_id(order.id);
    to_proto(order.slots, request.mutable_slots());
    request.set_target_id(order.target.str());
    request.set_bytes_per_second(order.bytes_per_second);
    return mutate(&Stub::Migrate, request, node, call);
  }

  Answer cancel_migration(const NodeRef& node, const std::string& id, const CallContext& call) override {
    wire::CancelMigrationRequest request;
    request.set_migration_id(id);
    return mutate(&Stub::CancelMigration, request, node, call);
  }

  Answer drain(const NodeRef& node, const CallContext& call) override {
    return mutate(&Stub::Drain, wire::DrainRequest(), node, call);
  }

  Answer shutdown(const NodeRef& node, bool hand_over, const CallContext& call) override {
    wire::ShutdownRequest request;
    request.set_hand_over(hand_over);
    return mutate(&Stub::Shutdown, request, node, call);
  }

 private:
  using Stub = wire::NodeAdmin::Stub;

  struct Target {
    std::shared_ptr<grpc::Channel> channel;
    std::shared_ptr<Stub> stub;
    std::chrono::steady_clock::time_point used;
    KeptView view = {};
  };

  std::shared_ptr<Stub> stub(const NodeRef& node);
  // Exchanges `view` with the one that is kept beside the node's channel.
  void swap_view(const NodeRef& node, KeptView& view);
  void close_unused_channels(const std::stop_token& stop);

  template <class Request>
  Answer mutate(grpc::Status (Stub::*method)(grpc::ClientContext*, const Request&, wire::MutationResponse*),
                Request request, const NodeRef& node, const CallContext& call) {
    request.mutable_guard()->set_fencing_term(term_.load());
    if (!node.id.is_null()) request.mutable_guard()->set_node_id(node.id.str());
    wire::MutationResponse response;
    BoundedContext context(call);
    return answer_of((*stub(node).*method)(context.get(), request, &response));
  }

  std::atomic<uint64_t> term_{0};
  const ChannelLifetimes lifetimes_;
  std::mutex mutex_;
  std::map<std::string, Target> targets_;  // by address and credentials; guarded by mutex_
  std::jthread closer_{[this](const std::stop_token& stop) { close_unused_channels(stop); }};
};

// A call that is under way keeps its channel until it ends.
void GrpcNodeAdmin::close_unused_channels(const std::stop_token& stop) {
  std::condition_variable_any never;
  std::unique_lock lock(mutex_);
  while (!never.wait_for(lock, stop, lifetimes_.unconnected, [&] { return stop.stop_requested(); })) {
    const auto now = std::chrono::steady_clock::now();
    std::erase_if(targets_, [&](const auto& entry) {
      const Target& target = entry.second;
      const bool connected = target.channel->GetState(/*try_to_connect=*/false) == GRPC_CHANNEL_READY;
      return now - target.used > (connected ? lifetimes_.connected : lifetimes_.unconnected);
    });
  }
}

std::shared_ptr<wire::NodeAdmin::Stub> GrpcNodeAdmin::stub(const NodeRef& node) {
  const AdminCredentials* secret = node.credentials.get();
  const std::string key = channel_key(node);
  const std::lock_guard lock(mutex_);
  const auto now = std::chrono::steady_clock::now();
  // A failed channel refuses calls at once, and between calls gRPC looks at its sockets only every 5 s. So its next
  // TLS handshake could never end in time. A new channel connects during the call.
  if (const auto found = targets_.find(key);
      found != targets_.end() && found->second.channel->GetState(false) != GRPC_CHANNEL_TRANSIENT_FAILURE) {
    found->second.used = now;
    return found->second.stub;
  }
  grpc::ChannelArguments arguments;
  // Some platforms set https_proxy in every pod. That proxy leads out of the cluster and cannot reach a pod.
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  arguments.SetInt(GRPC_ARG_ENABLE_CHANNELZ, 0);  // statistics that nobody reads take memory in each channel
  arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);  // or it would inherit the failed channel's back-off
  // gRPC's own back-off grows to two minutes, and a connection that breaks during a call waits for it.
  arguments.SetInt(GRPC_ARG_INITIAL_RECONNECT_BACKOFF_MS, kReconnectMillis);
  arguments.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, kReconnectMillis);
  // During a partition, TCP's pause between retransmissions grows to two minutes, and would outlast the partition.
  // With keepalive, gRPC sets TCP_USER_TIMEOUT to the keepalive's timeout. So an ordinary call ends such a connection,
  // and no ping is needed.
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, kKeepaliveMillis);
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, static_cast<int>(lifetimes_.unacknowledged.count()));
  auto credentials = grpc::InsecureChannelCredentials();
  if (secret) {
    credentials = grpc::SslCredentials({secret->authority, secret->key, secret->certificate});
    arguments.SetSslTargetNameOverride(secret->server_name);
  }
  const auto channel = grpc::CreateCustomChannel(node.admin, credentials, arguments);
  return (targets_[key] = {channel, wire::NodeAdmin::NewStub(channel), now}).stub;
}

void GrpcNodeAdmin::swap_view(const NodeRef& node, KeptView& view) {
  const std::string key = channel_key(node);
  const std::lock_guard lock(mutex_);
  if (const auto found = targets_.find(key); found != targets_.end()) found->second.view.swap(view);
}

std::vector<Result<NodeStatus>> GrpcNodeAdmin::status(std::span<const NodeRef> nodes, const CallContext& call) {
  struct Question {
    Question(size_t node, const CallContext& limits) : index(node), context(limits) {}
    size_t index;
    BoundedContext context;
    std::shared_ptr<Stub> stub;
    std::unique_ptr<grpc::ClientAsyncResponseReader<wire::NodeStatus>> reader;
    KeptView view;
    UnixMillis asked_at = wall_now();
    wire::NodeStatus response;
    grpc::Status status;
  };
  using Clock = std::chrono::system_clock;
  grpc::CompletionQueue queue;
  ViewExchange exchange;
  std::map<size_t, Question> open;
  std::vector<bool> asked(nodes.size());
  std::vector<Result<NodeStatus>> out(nodes.size());
  const auto ask = [&](size_t index, const CallContext& limits) {
    if (asked[index]) return;
    asked[index] = true;
    Question& question = open.try_emplace(index, index, limits).first->second;
    question.stub = stub(nodes[index]);
    swap_view(nodes[index], question.view);
    question.reader = question.stub->AsyncStatus(question.context.get(), exchange.request(question.view), &queue);
    question.reader->Finish(&question.response, &question.status, &question);
  };
  void* tag = nullptr;
  bool ok = false;
  // Each message is freed as soon as it has been read.
  const auto collect = [&](Clock::time_point until) {
    while (!open.empty() && queue.AsyncNext(&tag, &ok, until) == grpc::CompletionQueue::GOT_EVENT) {
      Question& question = *static_cast<Question*>(tag);
      const size_t index = question.index;
      auto& read = out[index];
      read = question.status.ok() ? exchange.read(question.response, question.view) : fail(question.status.error_message());
      if (!read) read = fail(fmt::format("{}: {}", nodes[index].admin, read.error().text));
      const UnixMillis clock{Millis(question.response.clock_ms())};
      if (read) read->clock_skew = proven_skew(clock, question.asked_at, wall_now());
      swap_view(nodes[index], question.view);
      open.erase(index);
    }
  };

  CallContext rest = call;
  if (nodes.size() > kMostNodesWithoutSamples) {
    for (size_t i = 0; i < ViewExchange::kSamples; ++i) ask(i * nodes.size() / ViewExchange::kSamples, call);
    collect(Clock::now() + call.timeout / 10);
    rest.timeout -= call.timeout / 10;
  }
  for (size_t i = 0; i < nodes.size(); ++i) ask(i, rest);
  // Each question ends by its deadline or its cancellation, so that this ends too.
  collect(Clock::time_point::max());
  queue.Shutdown();
  while (queue.Next(&tag, &ok)) {
  }
  return out;
}

}  // namespace

std::unique_ptr<NodeAdmin> make_grpc_node_admin(ChannelLifetimes lifetimes) {
  return std::make_unique<GrpcNodeAdmin>(lifetimes);
}

}  // namespace guccho::ops
