// Applies the rules of node/guard to the bus links, so that the bus is no more open than the client port. The core sees
// only the messages that pass here.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "node/guard/dialler.h"
#include "node/guard/standing.h"
#include "node/net/sockets.h"
#include "node/runtime/control/control.h"

namespace guccho::runtime {

class NodeState;

class Control::Guard {
 public:
  Guard(Control& control, NodeState& state) : control_(control), state_(state) {}

  // ---- new links ----
  void note_order(const cluster::request::Meet& meet);
  // A peer that has proved a key could give that order too. It may lack a password of its own.
  void note_meet(const Link& link, const bus::Header& meet);
  net::Stream dial(int fd, const cluster::OpenLink& request);
  net::Stream accept(int fd) const;
  // Whether protected mode shuts this peer out.
  bool shuts_out(const net::Accepted& peer);

  // ---- open links. These may end the link ----
  // Whether the core may get a message of this sender.
  bool hears(Link& link, const NodeId& sender, guard::Sender kind);
  // After the core has got it.
  void note_heard(Link& link);
  void on_proof_required(Link& link);
  void on_key_refused(Link& link);
  // Whether the peer of this outbound link may get clients' messages.
  bool may_tell(const Link& link) const;

  // ---- the loop ----
  // Judges all links again if the passwords, the secret or the standings may have changed.
  void review();
  // The first members to meet make the secret. Call it when a member has sent all its settings.
  void make_secret_if_missing();

 private:
  bool asks_for_proof() const;
  void update_guarded();
  guard::Standing standing_of(const NodeId& member) const;
  void set_standing(const NodeId& member, guard::Standing standing);
  bool may_lack_password(const cluster::LinkId& link, const guard::Address& address) const;
  void dial_again_with_key(Link& link);
  void review_link(Link& link, const std::optional<net::NamedKey>& renewed_secret);
  bool is_first_warning(std::string about);

  Control& control_;
  NodeState& state_;
  guard::Dialler dialler_;
  std::optional<bool> is_guarded_;
  std::optional<uint64_t> reviewed_;  // the table's digest at the last review
  std::string secret_;                // at the last review
  std::set<std::string> warned_;
  Instant warned_since_;
};

}  // namespace guccho::runtime
