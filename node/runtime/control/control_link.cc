// Reading and writing bus messages; the limits for connections that have not sent one.
#include "node/runtime/control/control_link.h"

#include <algorithm>
#include <cerrno>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/config/live_settings.h"
#include "node/runtime/control/control_guard.h"
#include "node/runtime/control/control_publish.h"
#include "node/runtime/control/control_settings.h"
#include "node/runtime/node.h"
#include "node/runtime/site.h"

namespace guccho::runtime {
namespace {

constexpr size_t kChunkBytes = 65536;
// Of the connections on which it has heard no message, the bus keeps so many, and one for each known node; the oldest
// goes first.
constexpr size_t kMostSilent = 16;
constexpr Millis kLeastPatience(1000);  // with those; cluster-node-timeout when that is longer
// Fewer than kMostSilent, so that a member is read before those who came after it push it out.
constexpr int kBusAcceptsPerTurn = 4;

// A copy of a cluster has the original's node IDs, and one of its pods may get an address that the original still
// dials.
bool is_from_other_site(Node& node, const bus::Message& message) {
  const auto* ping = std::get_if<bus::PingBody>(&message.body);
  return !node.options().site_file.empty() && message.header.own && ping != nullptr && ping->extensions.hostname &&
         are_of_different_sites(node.state().config()->cluster_announce_hostname, *ping->extensions.hostname);
}

}  // namespace

Control::Link::Link(Control& control, cluster::LinkId id, net::Stream stream, guard::Address dialled)
    : control_(control),
      id_(id),
      stream_(std::move(stream)),
      dialled_(std::move(dialled)),
      connecting_(!id.inbound()),
      watching_writes_(connecting_),
      created_(wall_now()) {
  if (!connecting_) remember_addresses();
  control_.poller_.add(stream_.fd(), EPOLLIN | (connecting_ ? EPOLLOUT : 0U), *this);
}

Control::Link::~Link() {
  close();
}

void Control::Link::close() {
  if (dead()) return;
  was_plain_ = is_plain();
  control_.poller_.remove(stream_.fd());
  stream_.close();
}

// With TLS a write may wait for input, and a read for room to write.
void Control::Link::on_events(uint32_t events) {
  if (dead() || (connecting_ && !finish_connect())) return;
  if ((events & (EPOLLIN | EPOLLHUP | EPOLLERR)) != 0 || stream_.wants_write()) read();
  if (!dead()) flush();
}

void Control::Link::send_queued() {
  if (dead()) return;
  if (!connecting_) flush();
  if (dead() || out_.empty()) return;
  const uint64_t limit = control_.node_.state().config()->cluster_link_sendbuf_limit;
  if (limit == 0 || out_.size() <= limit) return;
  control_.links_over_limit_.add();
  log::warning("Closing the bus link with {}: {} unsent bytes exceed cluster-link-sendbuf-limit", remote_ip_,
               out_.size());
  lose(false);
}

void Control::Link::queue(const bus::Message& message) {
  queue(peer_expands_ ? sent_.shorten(message) : bus::encode(message));
}

void Control::Link::send_filled() {
  is_filled_ = false;
  send_queued();
}

commands::ClusterLink Control::Link::describe() const {
  return {.inbound = id_.inbound(),
          .node = id_.inbound() ? peer_ : control_.member_.target_of(id_),
          .created = created_,
          .writing = !out_.empty(),
          .send_buffer_allocated = out_.capacity(),
          .send_buffer_used = out_.size()};
}

bool Control::Link::finish_connect() {
  const int error = net::connect_error(stream_.fd());
  if (error != 0) {
    control_.lose(id_, cluster::LinkFailed{.link = id_, .refused = error == ECONNREFUSED});
    return false;
  }
  connecting_ = false;
  control_.publisher_->note_connected();
  remember_addresses();
  control_.step(cluster::LinkEstablished{.link = id_});
  return !dead();
}

void Control::Link::remember_addresses() {
  remote_ip_ = net::remote_ip(stream_.fd());
  local_ip_ = net::local_ip(stream_.fd());
}

void Control::Link::read() {
  char chunk[kChunkBytes];
  do {
    const net::IoResult r = stream_.read(chunk, sizeof chunk);
    if (r.status == net::IoStatus::kWouldBlock) break;
    if (r.status != net::IoStatus::kDone) return on_broken_stream();
    if (is_shut_out_) continue;
    framer_.append({chunk, r.bytes});
    take_messages();
  } while (!dead() && stream_.has_buffered_input());
}

void Control::Link::take_messages() {
  while (!dead()) {
    const auto bytes = framer_.next();
    if (!bytes) return reject(bytes.error());
    if (bytes->empty()) return control_.publisher_->end_input(id_);
    bus::is_light(*bytes) ? take_light(*bytes) : take_whole(*bytes);
  }
}

void Control::Link::take_whole(std::string_view bytes) {
  auto message = bus::decode(bytes);
  if (!message) return reject(message.error());
  const bus::Header& header = message->header;
  // A sign of life tells no release.
  const bool is_bare = header.type == bus::MessageType::kAlive;
  if (is_bare && header.sender != peer_) return;
  const guard::Sender sender = is_bare ? sender_ : guard::sender_of(header);
  if (!control_.guard_->hears(*this, header.sender, sender)) return;
  sender_ = sender;
  if (peer_.is_null()) control_.silent_.erase(id_.value);
  if (is_from_other_site(control_.node_, *message)) {
    log::verbose("Closing the bus link with {}, which is a pod of another cluster", remote_ip_);
    return lose(false);
  }
  if (header.type == bus::MessageType::kMeet) control_.guard_->note_meet(*this, header);
  if (peer_.is_null()) framer_.lift_limit();
  control_.links_changed_ |= std::exchange(peer_, message->header.sender) != message->header.sender;
  peer_expands_ |= cluster::sender_version(message->header).is_guccho();
  if (!is_bare) control_.publisher_->hear(*this, header);
  control_.step(cluster::MessageReceived{.link = id_,
                                         .message = std::make_shared<bus::Message>(std::move(*message)),
                                         .remote_ip = remote_ip_,
                                         .local_ip = local_ip_});
  // The core may have closed the link of a MEET, since it knows the node already. The guard must still admit that node.
  if (is_settled_) return;
  control_.guard_->note_heard(*this);
  is_settled_ = !is_plain() && control_.member_.knows(peer_);
}

void Control::Link::ask_for_proof() {
  if (std::exchange(has_asked_for_proof_, true)) return;
  std::string frame;
  bus::append_light(frame, {.type = bus::LightFrame::Type::kProofRequired});
  queue(frame);
}

void Control::Link::take_light(std::string_view bytes) {
  const auto frame = bus::decode_light(bytes);
  if (!frame) return reject(frame.error());
  if (bus::Delta::takes(*frame)) {
    const auto whole = received_.expand(*frame);
    return whole ? take_whole(*whole) : reject(whole.error());
  }
  if (frame->type == bus::LightFrame::Type::kProofRequired) return control_.guard_->on_proof_required(*this);
  if (settings::Exchange::takes(*frame)) {
    if (!control_.sharing_->receive(*this, *frame)) reject(bus::Reject::kBadText);
    return;
  }
  if (peer_.is_null()) return reject(bus::Reject::kBadSignature);
  if (!control_.publisher_->receive(id_, *frame)) reject(bus::Reject::kBadCount);
}

// A message of a newer server is skipped. After a malformed one, what follows cannot be trusted either.
void Control::Link::reject(bus::Reject reason) {
  control_.rejected_[static_cast<size_t>(reason)].add();
  if (reason == bus::Reject::kUnknownType)
    return log::verbose("Skipped a bus message of unknown type from {}", remote_ip_);
  log::warning("Bad message on the cluster bus from {}: {}. Closing the link.", remote_ip_, bus::name(reason));
  lose(false);
}

void Control::Link::flush() {
  while (!out_.empty()) {
    const net::IoResult r = stream_.write(out_.view());
    if (r.status == net::IoStatus::kWouldBlock) break;
    if (r.status != net::IoStatus::kDone) return on_broken_stream();
    out_.consume(r.bytes);
  }
  out_.shrink(kChunkBytes);
  control_.links_changed_ |= !out_.empty();
  update_interest();
}

void Control::Link::update_interest() {
  const bool want = stream_.waits_for_room(!out_.empty());
  if (want == watching_writes_) return;
  watching_writes_ = want;
  control_.poller_.modify(stream_.fd(), EPOLLIN | (want ? EPOLLOUT : 0U), *this);
}

void Control::Link::on_broken_stream() {
  if (!id_.inbound() && stream_.awaits_key()) return control_.guard_->on_key_refused(*this);
  lose(true);
}

void Control::Link::lose(bool reset) {
  if (!dead()) control_.lose(id_, cluster::LinkLost{.link = id_, .reset = reset});
}

Control::BusPort::BusPort(Control& control, int fd) : net::Acceptor(fd, kBusAcceptsPerTurn), control_(control) {}

void Control::BusPort::accepted(const net::Accepted& peer) {
  const auto config = control_.node_.state().config();
  net::set_no_delay(peer.fd);
  // Nothing else ends the link of a host that went dark.
  net::set_keepalive(peer.fd, config->tcp_keepalive);
  const bool is_shut_out = control_.guard_->shuts_out(peer);
  net::Stream stream = is_shut_out ? net::Stream::plain(peer.fd) : control_.guard_->accept(peer.fd);
  const cluster::LinkId id(control_.next_inbound_++ | cluster::LinkId::kInbound);
  control_.links_[id.value] = std::make_unique<Link>(control_, id, std::move(stream), guard::Address());
  if (is_shut_out) control_.links_[id.value]->shut_out();
  control_.link_count_.set(control_.links_.size());
  control_.silent_.emplace(id.value, monotonic_now());
  control_.step(cluster::LinkAccepted{.link = id, .remote_ip = peer.ip});
  control_.close_silent_links();
}

// After a change of the live settings. A reset makes the core dial again at once.
void Control::close_plain_links() {
  const config::BusTls stage = config::live_of(*node_.state().config()).bus;
  if (stage == config::BusTls::kAccepted) return;
  std::vector<cluster::LinkId> plain;
  for (const auto& [number, link] : links_) {
    const cluster::LinkId id(number);
    if (link->is_plain() && (stage == config::BusTls::kRequired || !id.inbound())) plain.push_back(id);
  }
  for (const cluster::LinkId id : plain) lose(id, cluster::LinkLost{.link = id, .reset = true});
}

void Control::close_silent_links() {
  const Instant overdue = monotonic_now() - std::max(kLeastPatience, member_.config().node_timeout);
  const size_t most = kMostSilent + member_.view()->nodes.size();
  while (!silent_.empty() && (silent_.size() > most || silent_.begin()->second < overdue)) {
    const cluster::LinkId id(silent_.begin()->first);
    lose(id, cluster::LinkLost{.link = id});
  }
}

}  // namespace guccho::runtime
