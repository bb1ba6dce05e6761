// The sockets of the cluster bus, on the control thread.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "node/bus/delta.h"
#include "node/guard/dialler.h"
#include "node/guard/standing.h"
#include "node/net/acceptor.h"
#include "node/runtime/control/control.h"

namespace guccho::runtime {

// One bus connection, of either direction.
class Control::Link final : public EventHandler {
 public:
  // `dialled` is empty for an inbound link.
  Link(Control& control, cluster::LinkId id, net::Stream stream, guard::Address dialled);
  ~Link() override;

  void on_events(uint32_t events) override;
  void queue(const bus::Message& message);
  void queue(std::string_view bytes) { out_.append(bytes); }
  // Ends the link when more than cluster-link-sendbuf-limit is unsent.
  void send_queued();
  // Pub/sub writes once for each turn. The first of these returns true only once until the second is called.
  bool note_filled() { return !std::exchange(is_filled_, true); }
  void send_filled();
  void use_light_frames() { is_light_ = true; }
  // Whether the core sends the messages of pub/sub on this link.
  bool publishes_whole() const { return !id_.inbound() && !connecting_ && !is_light_; }
  cluster::LinkId id() const { return id_; }
  size_t unsent() const { return out_.size(); }
  // Null before the first message has arrived.
  const NodeId& peer() const { return peer_; }
  // Closes the socket. The object stays until the events of this turn are delivered.
  void close();
  commands::ClusterLink describe() const;
  // It has carried plain text.
  bool is_plain() const { return dead() ? was_plain_ : !stream_.is_tls() && !stream_.is_undecided(); }
  bool dead() const { return !stream_.is_open(); }
  void lose(bool reset);

  // ---- for the guard ----
  const guard::Address& address() const { return dialled_; }
  const std::string& remote_ip() const { return remote_ip_; }
  guard::Sender sender() const { return sender_; }
  // Null unless the peer has proved a key.
  const net::NamedKey* key() const { return stream_.proven_key(); }
  // The link drops all its input.
  void shut_out() { is_shut_out_ = true; }
  void ask_for_proof();

 private:
  bool finish_connect();
  void remember_addresses();
  void read();
  void take_messages();
  void take_whole(std::string_view bytes);
  void take_light(std::string_view bytes);
  void reject(bus::Reject reason);
  void flush();
  void update_interest();
  void on_broken_stream();

  Control& control_;
  const cluster::LinkId id_;
  net::Stream stream_;
  const guard::Address dialled_;
  bool connecting_;
  bool watching_writes_;
  bool is_filled_ = false;
  bool is_light_ = false;
  bool peer_expands_ = false;  // a message on this link has shown that the peer knows bus::Delta
  NodeId peer_;                // of the last message
  guard::Sender sender_ = guard::Sender::kOtherServer;
  bool was_plain_ = false;  // when it was closed
  bool is_shut_out_ = false;
  bool has_asked_for_proof_ = false;
  bool is_settled_ = false;  // the guard has seen that the peer is a member, and its verdict cannot change by itself
  const UnixMillis created_;
  std::string remote_ip_;
  std::string local_ip_;
  bus::Framer framer_;
  bus::Delta sent_;
  bus::Delta received_;
  resp::Buffer out_;
};

class Control::BusPort final : public net::Acceptor {
 public:
  BusPort(Control& control, int fd);

 private:
  void accepted(const net::Accepted& peer) override;

  Control& control_;
};

}  // namespace guccho::runtime
