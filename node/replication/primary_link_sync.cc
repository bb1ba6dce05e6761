// How the link gets into sync: the handshake, the answer to PSYNC, and the transfer.
#include <utility>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/cluster/generation.h"
#include "node/dataset/load.h"
#include "node/dataset/room.h"
#include "node/net/peer_login.h"
#include "node/net/sockets.h"
#include "node/replication/feeder.h"
#include "node/replication/follower.h"
#include "node/replication/history_suffix.h"
#include "node/replication/host.h"
#include "node/replication/primary_link.h"
#include "node/replication/primary_orders.h"
#include "node/resp/writer.h"

namespace guccho::replication {
namespace {

constexpr Millis kForeignPause(1000);    // after another node answered at the primary's address
constexpr size_t kMostLine = 64 * 1024;  // of the handshake

}  // namespace

// ---- handshake ----

void PrimaryLink::send_handshake() {
  state_ = State::kHandshake;
  const auto config = dial_config_;
  resp::Buffer b;
  const auto request = [&b](std::initializer_list<std::string_view> args) {
    resp::append_request(b, {args.begin(), args.size()});
  };
  answers_.clear();
  const net::Credentials credentials = net::peer_credentials(*config, net::LinkPurpose::kReplication);
  if (credentials.password) {
    resp::append_request(b, credentials.auth_request());
    answers_.push_back(Answer::kPassword);
  }
  // What follows it in this round trip changes nothing at whoever answers.
  request({"CLUSTER", "MYID"});
  answers_.push_back(Answer::kIdLength);
  const uint16_t own_port = transport_ == net::Transport::kTls ? config->tls_port : config->port;
  const uint16_t announced = config->replica_announce_port != 0 ? config->replica_announce_port : own_port;
  request({"REPLCONF", "listening-port", std::to_string(announced)});
  answers_.push_back(Answer::kOther);
  if (!config->replica_announce_ip.empty()) {
    request({"REPLCONF", "ip-address", config->replica_announce_ip});
    answers_.push_back(Answer::kOther);
  }
  std::vector<std::string_view> capabilities(net::kCapabilitiesRequest.begin(), net::kCapabilitiesRequest.end());
  capabilities.insert(capabilities.end(), {"capa", timelines::kHistoryCapability});
  resp::append_request(b, capabilities);
  answers_.push_back(Answer::kOther);
  const auto view = thread_.node.view();
  if (const cluster::NodeView* n = view->find(primary_); n != nullptr && !n->is_guccho()) {
    resp::append_request(b, net::kVersionRequest);
    answers_.push_back(Answer::kOther);
  }
  // Valkey hands over at its shutdown only after this. Redis answers with an error, which does no harm.
  request({"REPLCONF", "set-cluster-node-id", view->self().id.view()});
  answers_.push_back(Answer::kOther);
  send(b.view());
}

bool PrimaryLink::is_our_primary(std::string_view name) const {
  const auto id = NodeId::parse(name);
  return !id || *id == primary_;
}

void PrimaryLink::send_psync() {
  // What we have may be continued when the primary knows our history; our own id counts after a demotion.
  const bool may_continue = thread_.node.replication_log().active() && !follower_.has_diverged();
  asked_from_ = may_continue ? net::StreamPosition{thread_.ids.id(), applier_.read_offset()} : net::StreamPosition();
  send(net::psync_request(asked_from_));
}

// One line of the answers; false when more input is needed or the state changed.
bool PrimaryLink::take_handshake_line() {
  const std::string_view bytes = in_.view();
  const size_t end = bytes.find('\n');
  if (end == std::string_view::npos) {
    if (bytes.size() > kMostLine) disconnect("the primary sent a line without an end");
    return false;
  }
  std::string line(bytes.substr(0, end));
  if (line.ends_with('\r')) line.pop_back();
  in_.consume(end + 1);
  if (line.empty()) return true;  // a primary that prepares a transfer keeps the link alive with newlines
  if (answers_.empty()) {
    take_psync_reply(line);
    return state_ == State::kHandshake;
  }
  if (!take_answer(line)) return false;
  if (answers_.empty()) send_psync();
  return state_ == State::kHandshake;
}

// False when the link ended over it.
bool PrimaryLink::take_answer(const std::string& line) {
  const Answer answer = answers_.front();
  answers_.pop_front();
  const bool refused = line[0] == '-';
  if (answer == Answer::kPassword && refused) {
    disconnect("the primary refused our password (masterauth): " + line);
    return false;
  }
  if (line.starts_with("-NOAUTH") || line.starts_with("-LOADING")) {
    disconnect("the primary answered " + line);
    return false;
  }
  if (answer == Answer::kIdLength) {
    if (line[0] == '$') {
      answers_.push_front(Answer::kId);
    } else if (line.starts_with("-NOPERM")) {
      // Redis' own advice gives such a user less.
      log::warning("The user of masteruser may not ask {} for its ID (grant it +cluster|myid): it is taken for {}",
                   net::join_address(ip_, port_), primary_.view());
    } else {
      disconnect("the primary does not say who it is: " + line);
      return false;
    }
  }
  if (answer == Answer::kId && !is_our_primary(line)) {
    disconnect("another node answers there: " + line + " instead of " + primary_.str());
    next_attempt_ = monotonic_now() + kForeignPause;
    return false;
  }
  return true;
}

void PrimaryLink::continue_stream(const std::string& replication_id, const timelines::TimelineHistory& history) {
  if (thread_.ids.continue_copy(replication_id, history)) feeder_.drop_feeds("it must learn the new replication ID");
  log::notice("Successful partial resynchronization with the primary {}", net::join_address(ip_, port_));
  state_ = State::kOnline;
  if (client_id_ == 0) begin_client();
  down_since_.reset();
  sync_error_.clear();
  follower_.set_link_up(true);
  thread_.node.tell_core(cluster::SyncedFrom{primary_, thread_.node.timeline_history()});
  thread_.publish_status();
}

std::optional<discard::Permit> PrimaryLink::ask_to_replace_data() {
  Host& node = thread_.node;
  const auto view = node.view();
  const cluster::NodeView* n = view->find(primary_);
  if (n != nullptr &&
      cluster::decide_full_sync(view->held, primary_, n->generation) != cluster::SyncDecision::kAccept) {
    disconnect("refused: the primary restarted without the data that we hold of it");
    return std::nullopt;
  }
  const timelines::Remainder remainder =
      timelines::remainder_of(node.timeline_history(), new_history_, view->released_root);
  if (remainder != timelines::Remainder()) dealer_.wait_until_applied();
  const auto permit = node.prepare_full_sync(remainder, [this] { say_alive(); });
  if (!permit) back_off(permit.error().text);
  if (permit && !*permit) {
    // A lack of room stays the reason while the node tries again.
    const std::string earlier = sync_error_;
    disconnect("this node first sets its copy aside");
    if (earlier.starts_with("CopyNotSetAside")) sync_error_ = earlier;
  }
  return permit.value_or(std::nullopt);
}

void PrimaryLink::take_psync_reply(std::string_view line) {
  timelines::TimelineHistory history = take_history_suffix(line);
  const Result<net::SyncAnswer> reply = net::parse_sync_answer(line, asked_from_);
  if (!reply) return disconnect(reply.error().text);
  if (!reply->is_full) return continue_stream(reply->position.history, history);
  new_replid_ = reply->position.history;
  new_offset_ = reply->position.offset;
  const ReplOffset end(new_offset_);
  const bool is_told = history.is_known() && history.end == end;
  new_history_ = is_told ? std::move(history)
                         : timelines::TimelineHistory::with_unknown_root(timelines::name_of(new_replid_), end);
  transfer_read_ = 0;
  state_ = State::kTransfer;  // the primary expects signs of life from here on
  permit_ = ask_to_replace_data();
  if (!permit_) return;
  Result<int> fd = thread_.node.data_dir().temporary();
  if (!fd) return back_off(fd.error().text);
  transfer_ = std::make_unique<Transfer>(*fd);
  log::notice("Full resync from the primary {}: {}:{}", net::join_address(ip_, port_), new_replid_, new_offset_);
}

// ---- transfer ----

void PrimaryLink::take_transfer() {
  const Result<bool> complete = transfer_->take(in_);
  if (!complete) return back_off(complete.error().text);
  transfer_read_ = transfer_->bytes();
  if (*complete && permit_) finish_transfer(*permit_);
}

void PrimaryLink::finish_transfer(discard::Permit permit) {
  Host& node = thread_.node;
  log::notice("Transfer complete ({} bytes): checking and loading", transfer_read_);
  const auto between = [this] { say_alive(); };
  if (Status s = dataset::check_rdb(transfer_->fd(), node.database_count(), between); !s) {
    const bool damaged = !dataset::is_lack_of_room(s.error());
    return back_off((damaged ? "the transfer is damaged: " : "cannot load the transfer: ") + s.error().text);
  }
  dealer_.wait_until_applied();
  // A snapshot for our own replicas would keep the old data in memory.
  feeder_.drop_feeds("our data set was replaced");
  feeder_.drop_full_sync();
  follower_.renew_boot();
  file_complete_at_.reset();
  (void)node.erase_kept_boot();  // if it stays, it fits only the old files
  node.outcomes().with([](auto& state) { state.kept.forget(); });
  node.log_history().set({});
  thread_.report_to_core();
  node.before_full_sync();
  Status loaded;
  const auto begin_stream = [&] {
    node.replication_log().restart(new_offset_);
    node.log_dialect().restart();
  };
  if (transfer_read_ <= dataset::kLoadedAtOnce) {
    node.run_exclusively([&] {
      loaded = dataset::replace_data_at_once(node, permit, transfer_->fd());
      begin_stream();
    });
  } else {
    node.set_loading(true);
    loaded = dataset::replace_data(node, permit, thread_.wakeup, transfer_->fd(), between);
    node.run_exclusively(begin_stream);
  }
  const std::unique_ptr<Transfer> payload = std::move(transfer_);
  feeder_.restart_at(new_offset_);
  applier_.restart(new_offset_);
  if (!loaded) {
    // What we had is gone and what came is not whole: hold nothing rather than half.
    node.set_loading(true);
    node.run_exclusively([&] {
      node.clear_data(permit);
      node.replication_log().deactivate();
    });
    follower_.set_diverged(true);
    thread_.ids.begin_root();
    node.after_full_sync(-1, between);
    return back_off("cannot load the transfer: " + loaded.error().text);
  }
  node.set_loading(false);
  follower_.set_diverged(false);
  thread_.ids.begin_copy(new_replid_, new_history_);
  node.after_full_sync(payload->fd(), between);
  acknowledged_ = -1;
  state_ = State::kOnline;
  last_io_ = monotonic_now();  // nobody listened meanwhile: it is not the primary that was silent
  begin_client();
  down_since_.reset();
  sync_error_.clear();
  follower_.set_link_up(true);
  node.tell_core(cluster::SyncedFrom{primary_, node.timeline_history()});
  for (cluster::PrimaryOrder& order : orders_in_snapshot(dataset::read_aux_fields(payload->fd())))
    node.tell_core(std::move(order));
  thread_.publish_status();
  log::notice("Synchronisation with the primary {} finished", net::join_address(ip_, port_));
}

}  // namespace guccho::replication
