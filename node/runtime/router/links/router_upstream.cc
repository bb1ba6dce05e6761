// Connecting, sending, matching replies, losing the connection.
#include "node/runtime/router/links/router_upstream.h"

#include <sys/socket.h>

#include <algorithm>
#include <utility>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/locks/commit_times.h"
#include "node/net/link_watch.h"
#include "node/net/peer_login.h"
#include "node/net/sockets.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/links/router_reply.h"
#include "node/runtime/router/links/upstreams.h"

namespace guccho::runtime {
namespace {

constexpr size_t kReadChunk = 16 * 1024;
constexpr size_t kKeptRoom = 128 * 1024;
// A node of the same cluster that takes longer is not there.
constexpr Millis kConnectTimeout{1000};
// Between attempts while commands wait: a refused connection costs little, and each try may be the end of the wait.
constexpr Millis kRetryPause{50};
// After a node refused our password: an operator must act.
constexpr Millis kGreetingPause{1000};

bool ends_by_itself(Fault fault) {
  return fault == Fault::kBusy || fault == Fault::kLoading;
}

}  // namespace

Upstream::Upstream(WorkerState& worker, Upstreams& pool, const NodeId& node, uint32_t number, UpstreamKind kind)
    : worker_(worker), pool_(pool), node_(node), number_(number), kind_(kind) {}

Upstream::~Upstream() {
  if (stream_.is_open()) worker_.poller().remove(stream_.fd());
}

bool Upstream::ready(const cluster::NodeView& node) {
  if (state_ != State::kClosed) return true;
  const Instant now = pool_.now();
  if (now < not_before_ || is_inquired()) return false;
  not_before_ = now + kRetryPause;
  const bool is_self = node.id == worker_.view().self().id;
  if (!(is_self ? connect_to_self() : connect_to(node))) return false;
  state_ = State::kConnecting;
  connect_deadline_ = now + kConnectTimeout;
  watching_writes_ = true;
  worker_.poller().add(stream_.fd(), EPOLLIN | EPOLLOUT, *this);
  marked_ = false;
  greet(node, is_self);
  return true;
}

bool Upstream::connect_to_self() {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends) != 0) return false;
  stream_ = net::Stream::plain(ends[0]);
  pool_.uses().clients.adopt_internal(net::Stream::plain(ends[1]));
  return true;
}

bool Upstream::connect_to(const cluster::NodeView& node) {
  const config::Config& config = worker_.config();
  const auto login =
      net::peer_login(config, net::LinkPurpose::kRouter, {node.tcp_port, node.tls_port, node.ports_confirmed});
  if (!login) return false;
  const bool tls = login->transport != net::Transport::kPlain;
  const std::shared_ptr<const net::TlsContexts> contexts = tls ? worker_.node().tls() : nullptr;
  if (node.ip.empty() || (tls && !contexts)) return false;
  Result<int> fd = net::connect_tcp(node.ip, login->port, config.bind_source_addr);
  if (!fd) {
    worker_.node().host.tell_core(cluster::PortFailed{node_});
    return false;
  }
  net::set_no_delay(*fd);
  net::watch_link(*fd, config.cluster_node_timeout);
  stream_ = net::Stream::dialled(*fd, login->transport, contexts.get());
  return true;
}

// Introduces us, and asks who is there. A node that does not want us (password, maxclients, database) says so here,
// before it was given any command, and so does another cluster's node that has the address by now, and the same
// password.
void Upstream::greet(const cluster::NodeView& node, bool is_self) {
  const auto say = [this](Greeting step, std::initializer_list<std::string_view> words) {
    resp::append_request(greeting_, std::span(words.begin(), words.size()));
    greeting_steps_.push_back(step);
  };
  const net::Credentials credentials = net::peer_credentials(worker_.config(), net::LinkPurpose::kRouter);
  if (!is_self && credentials.password) {
    resp::append_request(greeting_, credentials.auth_request());
    greeting_steps_.push_back(Greeting::kRequired);
  }
  say(Greeting::kHello, {"HELLO", kind_.version == resp::Version::kResp3 ? "3" : "2"});
  if (!node.is_other_server()) say(Greeting::kMark, {"CLUSTER", "ROUTER", "HELLO"});
  say(Greeting::kId, {"CLUSTER", "MYID"});
  if (kind_.db != Database()) say(Greeting::kRequired, {"SELECT", std::to_string(kind_.db.value)});
  if (kind_.purpose == Purpose::kReplicaReads) say(Greeting::kRequired, {"READONLY"});
  if (kind_.purpose == Purpose::kPeeks) say(Greeting::kRequired, {"CLUSTER", "ROUTER", "PEEK"});
  if (kind_.purpose == Purpose::kAgedReads) say(Greeting::kOptional, {"CLUSTER", "ROUTER", "AGES"});
  takes_marks_ &= !node.is_other_server();
  if (kind_.purpose == Purpose::kCommands && !node.is_other_server()) say(Greeting::kMarks, {"CLUSTER", "ROUTER", "MARKS"});
  numbering_ = Numbering::kNotAsked;
  if (wants_numbers()) say(Greeting::kNumber, {"CLUSTER", "ROUTER", "NUMBER"});
}

bool Upstream::wants_numbers() const {
  const bool writes = kind_.purpose == Purpose::kCommands || kind_.purpose == Purpose::kTurns;
  return writes && !listener_ && pool_.retries_writes();
}

bool Upstream::is_inquired() const {
  return inquiry_ != 0 && pool_.inquiries().is_open(inquiry_);
}

void Upstream::take_session(std::string_view reply) {
  resp::Elements parts(reply);
  if (!reply.starts_with("*3\r\n")) {
    const Fault fault = fault_of(reply);
    numbering_ = fault != Fault::kNone && !ends_by_itself(fault) ? Numbering::kRefused : Numbering::kAtReplica;
    return;
  }
  numbering_ = Numbering::kOn;
  session_ = {.lineage = resp::integer_of(parts.next()), 
              .number = resp::integer_of(parts.next()),
              .shard = NodeId::parse(resp::text_of(parts.next())).value_or(NodeId())};
}

// Ahead of the message, and not after a NOSCRIPT, so that later commands of a pipeline do not overtake it. Returns the
// number of requests.
size_t Upstream::give_scripts(const Message& message) {
  const uint64_t generation = worker_.node().scripts.generation();
  if (std::exchange(scripts_generation_, generation) != generation) given_scripts_.clear();
  // The node may have been told to forget them, and a transaction cannot be sent again after a NOSCRIPT inside it.
  if (message.transaction) {
    for (const auto& script : message.scripts) given_scripts_.erase(script->sha);
  }
  size_t given = 0;
  for (const auto& script : message.scripts) {
    if (!given_scripts_.insert(script->sha).second) continue;
    const std::string_view request[] = {"SCRIPT", "LOAD", script->body};
    resp::append_request(out_, request);
    ++given;
  }
  return given;
}

void Upstream::send(const Message& message, bool asking, Instant deadline, Sender& sender, uint64_t ticket) {
  const bool names_scripts = !message.scripts.empty();
  const size_t loads = names_scripts ? give_scripts(message) : 0;
  const size_t replies_before = loads + message.write_to(out_, asking);
  requests_ += replies_before + 1;
  under_way_.push_back({&sender, ticket, sent_ + out_.size(), deadline, replies_before, names_scripts, message.marks,
                        message.kept ? requests_ : 0, waited_, message.may_be_delayed});
  // A finish that waits in vain costs a wake-up, and keeps its slots locked. So it waits only if the last one was soon
  // followed by the message of a later turn.
  if (delayable_at_ && pool_.now() > *delayable_at_)
    delays_pay_ = pool_.now() - *std::exchange(delayable_at_, {}) < Upstreams::kLeastDelay;
  if (message.may_be_delayed) delayable_at_ = pool_.now();
  message.may_be_delayed && delays_pay_ ? pool_.delay(*this) : flush_later();
}

void Upstream::tell(std::string_view request) {
  out_.append(request);
  ++requests_;
  if (!listener_) under_way_.emplace_back();
  flush_later();
}

void Upstream::hurry() {
  if (!under_way_.empty() && under_way_.back().is_delayed) tell(encode({"PING"}));
}

void Upstream::flush_later() {
  if (!std::exchange(in_dirty_list_, true)) pool_.flush_later(*this);
}

void Upstream::hang_up() {
  stream_.end_output();
}

void Upstream::hang_up_when_sent() {
  hangs_up_ = true;
  flush_later();
}

void Upstream::flush() {
  in_dirty_list_ = false;
  if (state_ != State::kOpen) return;
  uint64_t ignored = 0;
  if (!write_from(greeting_, ignored)) return;
  if (greeting_steps_.empty() && !write_from(out_, sent_)) return;
  if (out_.empty() && std::exchange(hangs_up_, false)) hang_up();
  // TLS says by itself which direction it waits for.
  const bool unsent = !greeting_.empty() || (greeting_steps_.empty() && !out_.empty());
  watch(stream_.is_tls() ? stream_.wants_write() : unsent);
}

// Writes what the socket takes; false when the connection was lost over it.
bool Upstream::write_from(resp::Buffer& bytes, uint64_t& written) {
  while (!bytes.empty()) {
    const net::IoResult r = stream_.write(bytes.view());
    if (r.status == net::IoStatus::kWouldBlock) return true;
    if (r.status != net::IoStatus::kDone) {
      drain();
      return false;
    }
    bytes.consume(r.bytes);
    written += r.bytes;
  }
  return true;
}

void Upstream::free_large_buffers() {
  in_.shrink(2 * kReadChunk);
  out_.shrink(2 * kReadChunk);
  memory_.hold(in_.capacity() + out_.capacity());
}

void Upstream::watch(bool writes) {
  if (std::exchange(watching_writes_, writes) != writes) update_interest();
}

void Upstream::update_interest() {
  worker_.poller().modify(stream_.fd(), (waits_since_ == 0 ? EPOLLIN : 0u) | (watching_writes_ ? EPOLLOUT : 0u), *this);
}

// A long reply needs room here and in its client's output. Until there is some, the other node keeps the reply. A reply
// that never fits is passed over. False: nothing is to be read now.
bool Upstream::find_room() {
  const size_t wanted = framer_.wanted();
  if (wanted <= std::max(admitted_, RequestReader::kBigArgument) || in_.empty() || skipping_ || listener_) return true;
  const size_t size = wanted < in_.size() + kReadChunk ? wanted + wanted / 4 : wanted + kReadChunk;
  const uint64_t bytes = 2 * size - in_.size();
  const uint64_t since = waits_since_ != 0 ? waits_since_ : nanos_now();
  // Clients share the link. The waits of earlier replies count too, so no command waits longer than one reply may.
  const uint64_t earlier_waits = under_way_.empty() ? 0 : waited_ - under_way_.front().waited;
  if (memory_limit() == 0 || pool_.uses().memory_gate.promise_reply(reply_room_, bytes)) {
    admitted_ = size;
  } else if (pool_.uses().memory_gate.judge_reply(bytes, since - earlier_waits) == MemoryGate::Verdict::kRefuse) {
    skipping_ = true;
    in_.consume(framer_.drop(in_.size()));
    in_.fit();
  }
  const bool goes_on = skipping_ || admitted_ == size;
  awaited_.set(goes_on ? 0 : bytes);
  if (goes_on && waits_since_ != 0) waited_ += nanos_now() - waits_since_;
  if ((std::exchange(waits_since_, goes_on ? 0 : since) == 0) != goes_on) update_interest();
  return goes_on;
}

void Upstream::on_events(uint32_t events) {
  if (state_ == State::kClosed) return;
  if (state_ == State::kConnecting) {
    if (net::connect_error(stream_.fd()) != 0) return lose(kRetryPause);
    if ((events & EPOLLOUT) == 0) return;
    state_ = State::kOpen;
  }
  const bool may_write = (events & EPOLLOUT) != 0 || (stream_.is_tls() && !(out_.empty() && greeting_.empty()));
  if (may_write && !(in_dirty_list_ && worker_.mailbox().has_news())) flush();  // see Router::flush()
  if (state_ == State::kOpen && waits_since_ != 0 && (events & (EPOLLHUP | EPOLLERR)) != 0) return drain();
  if (state_ == State::kOpen && (events & (EPOLLIN | EPOLLHUP | EPOLLERR)) != 0) read();
}

void Upstream::read() {
  do {
    if (!find_room()) return;
    size_t room = kReadChunk;
    if (framer_.wanted() > in_.size() + kReadChunk) room = framer_.wanted() - in_.size();
    char* into = in_.reserve(room);
    const net::IoResult r = stream_.read(into, in_.spare());
    if (r.status == net::IoStatus::kWouldBlock) break;
    if (r.status != net::IoStatus::kDone) return lose(Millis(0));
    in_.commit(r.bytes);
    reply_room_.shrink_promise(r.bytes);
    take_replies();
    if (state_ != State::kOpen) return;
  } while (stream_.has_buffered_input());
  in_.shrink(kKeptRoom);
  if (stream_.wants_write()) watch(true);
  if (ends_when_idle_ && idle() && out_.empty()) lose(Millis(0));
}

void Upstream::end_if_plain() {
  if (state_ == State::kClosed || stream_.is_tls() || node_ == worker_.view().self().id) return;
  end_when_idle();
}

// A session ends with its node's time as a primary.
void Upstream::end_if_misnumbered(const cluster::NodeView* node) {
  if (state_ != State::kOpen || !greeting_steps_.empty() || node == nullptr || numbering_ == Numbering::kRefused) return;
  if ((numbering_ == Numbering::kOn) != (wants_numbers() && node->is_primary())) end_when_idle();
}

void Upstream::end_when_idle() {
  ends_when_idle_ = true;
  if (idle() && out_.empty()) lose(Millis(0));
}

// The node is gone; what it answered before counts.
void Upstream::drain() {
  while (state_ == State::kOpen) {
    const net::IoResult r = stream_.read(in_.reserve(kReadChunk), in_.spare());
    if (r.status != net::IoStatus::kDone) return lose(Millis(0));
    in_.commit(r.bytes);
    take_replies();
  }
}

void Upstream::take_replies() {
  read_at_.reset();
  while (!in_.empty()) {
    const resp::FrameStatus status = framer_.next(in_.view());
    if (status == resp::FrameStatus::kNeedMore) {
      if (skipping_) in_.consume(framer_.drop(in_.size()));
      return;
    }
    if (status == resp::FrameStatus::kError) return lose(kGreetingPause);
    admitted_ = 0;
    reply_room_.end_promise();
    const std::string_view reply =
        std::exchange(skipping_, false) ? kReplyTooLarge : in_.view().substr(0, framer_.size());
    if (!framer_.is_push() || listener_) take_reply(reply);
    if (state_ != State::kOpen) return;
    in_.consume(framer_.size());
  }
}

// Returns the read's own reply. One that was skipped for its size has no age.
std::string_view Upstream::take_age(std::string_view reply) {
  constexpr std::string_view kPair = "*2\r\n";
  if (!reply.starts_with(kPair)) return reply;
  const size_t last_line = reply.rfind(':');
  if (!read_at_) read_at_ = monotonic_now();
  unchanged_since_ = locks::CommitTimes::unchanged_since(Micros(resp::integer_of(reply.substr(last_line))), *read_at_);
  return reply.substr(kPair.size(), last_line - kPair.size());
}

void Upstream::take_reply(std::string_view reply) {
  if (!greeting_steps_.empty()) return take_greeting(reply);
  if (listener_) return listener_(reply);
  if (under_way_.empty()) return lose(kGreetingPause);
  if (size_t& before = under_way_.front().replies_before; before > 0) {
    --before;
    if (reply.front() == '-' && first_error_.empty()) first_error_ = reply;
    return;
  }
  const UnderWay first = under_way_.front();
  under_way_.pop_front();
  if (first.names_scripts && (!first_error_.empty() || reply.contains(kNoScriptReply))) given_scripts_.clear();
  if ((first.marks & resp::kAsksAge) != 0) reply = take_age(reply);
  if (first.sender != nullptr) first.sender->replied(first.ticket, reply, first_error_, *this);
  unchanged_since_ = Instant::max();
  first_error_.clear();
  if (reply.front() != '-' || state_ != State::kOpen) [[likely]]
    return;
  if (const std::optional<Slot> slot = locked_slot_in(reply); slot && pool_.may_reopen(*slot)) {
    tell(encode({"CLUSTER", "ROUTER", "REOPEN", std::to_string(slot->value)}));
  }
}

void Upstream::take_greeting(std::string_view reply) {
  const Greeting step = greeting_steps_.front();
  greeting_steps_.pop_front();
  const std::string_view text = resp::text_of(reply);
  const Fault fault = fault_of(reply);
  if (step == Greeting::kHello) remote_client_ = client_id_in(reply);
  if (step == Greeting::kNumber) {
    take_session(reply);
  } else if (step == Greeting::kMarks && !ends_by_itself(fault)) {
    // Their senders send them again without marks.
    takes_marks_ = fault == Fault::kNone;
    if (!takes_marks_ && std::ranges::any_of(under_way_, &UnderWay::marks)) {
      not_before_ = {};
      return lose(Millis(0));
    }
  } else if (step == Greeting::kMark) {
    marked_ = text == node_.view();
  } else if (step == Greeting::kId && fault == Fault::kNoRights) {
    if (!marked_)
      log::warning("The router may not ask node {} for its ID (grant its user +cluster|myid): {}", node_.view(), text);
  } else if (fault != Fault::kNone && !(step == Greeting::kId && marked_) &&
             (step != Greeting::kOptional || ends_by_itself(fault))) {
    log::warning("Node {} refuses the router's connection: {}", node_.view(), text);
    std::string refusal(text);
    lose(step == Greeting::kId ? kRetryPause : kGreetingPause);  // BUSY and LOADING end by themselves
    refusal_ = std::move(refusal);
    return;
  } else if (step == Greeting::kId && !marked_ && text != node_.view()) {
    log::warning("The router means node {}, and another one answers there: {}", node_.view(), text);
    return lose(kGreetingPause);
  }
  if (!greeting_steps_.empty()) return;
  // The node is the one that was meant. One client's reply must not break the connection that all share.
  framer_.set_limits(resp::kAnyReply);
  refusal_.clear();
  flush_later();
}

bool Upstream::is_dropped(Instant now) {
  constexpr Millis kLookPeriod{200};
  if (state_ != State::kOpen || now < next_look_) return false;
  next_look_ = now + kLookPeriod;
  return net::is_dropped(stream_.fd(), worker_.config().cluster_node_timeout);
}

void Upstream::check(Instant now, const cluster::NodeView* node) {
  if (state_ == State::kClosed) return;
  const bool introduced = state_ == State::kOpen && greeting_steps_.empty();
  const bool suspected = node == nullptr || node->has(bus::kFlagPfail) || !node->link_up;
  // A node that answers on the bus is only busy, so its greeting may take as long as a command.
  if (!introduced && now >= connect_deadline_ && (state_ == State::kConnecting || suspected)) return lose(kRetryPause);
  if (node == nullptr || node->has(bus::kFlagFail)) return lose(Millis(0));
  if (is_dropped(now)) {
    log::warning("The router's link to node {} loses its packets, and is replaced.", node_.view());
    worker_.node().host.tell_core(cluster::PortFailed{node_});
    return lose(Millis(0));
  }
  out_.shrink(kKeptRoom);
  memory_.hold(in_.capacity() + out_.capacity());
  if (waits_since_ != 0) read();
  if (state_ == State::kClosed) return;
  if (under_way_.empty()) return;
  if (suspected && now >= under_way_.front().deadline) lose(kRetryPause, false);
}

void Upstream::lose(Millis pause, bool inquires) {
  if (state_ == State::kConnecting) worker_.node().host.tell_core(cluster::PortFailed{node_});
  worker_.poller().remove(stream_.fd());
  stream_.close();
  stream_ = net::Stream();
  state_ = State::kClosed;
  not_before_ = std::max(not_before_, monotonic_now() + pause);
  greeting_.clear();
  out_.clear();
  in_.clear();
  framer_ = resp::ReplyFramer();
  refusal_.clear();
  greeting_steps_.clear();
  hangs_up_ = skipping_ = ends_when_idle_ = false;
  admitted_ = waits_since_ = 0;
  awaited_.set(0);
  reply_room_.end_promise();
  ++generation_;
  given_scripts_.clear();
  first_error_.clear();
  remote_client_ = 0;
  const uint64_t sent = std::exchange(sent_, 0);
  requests_ = 0;
  const bool numbered = std::exchange(numbering_, Numbering::kNotAsked) == Numbering::kOn && inquires;
  std::vector<Inquiries::Lost> lost;
  for (const UnderWay& u : std::exchange(under_way_, {})) {
    // A request of which the last byte never left cannot have been executed.
    const bool left = u.end <= sent;
    if (u.sender != nullptr) lost.push_back({u.sender, u.ticket, left, numbered && left ? u.kept_number : 0});
  }
  if (const uint64_t inquiry = pool_.inquiries().take(node_, session_, std::move(lost))) inquiry_ = inquiry;
}

}  // namespace guccho::runtime
