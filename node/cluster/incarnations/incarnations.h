// Ensures that only one process serves under a node ID, for example after a node's directory was copied.
// docs/internals/timelines.md has the design.
//
// An *incarnation* is a random number that a process draws when it starts. A node accepts a peer's new incarnation only
// after the link to the old process has closed, or the old process has stopped answering.
//
// States:    This process is Accepted, or it is a Duplicate while at least half of the answering peers reject it.
// Messages:  Each header carries the sender's incarnation. A PONG may reject the receiver's incarnation.
//            A health note tells a primary that a duplicate has taken writes.
// Saved:     Nothing.
// Waits:     A rejection expires after two node timeouts (longer in an overloaded cluster), unless the peer repeats it.
#pragma once

#include <optional>
#include <variant>

#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"
#include "node/cluster/links/health_note.h"

namespace guccho::cluster {

class Incarnations : Context {
 public:
  using Context::Context;

  // True if the peers reject this process, because another one runs under the same node ID. A duplicate serves nothing.
  bool is_duplicate() const { return std::holds_alternative<Duplicate>(state_); }

  // Returns false if the message must be ignored, for example because its sender is a duplicate.
  bool admits_process(const Node& sender, const MessageReceived& e);
  void on_handshake(const Node& peer, const bus::Header& h);
  void on_link_open(const Node& peer) { peers_[peer].answered_at.reset(); }
  void compare_with_former_process(const Node& sender);
  void on_duplicate_wrote(const HealthNote& note);
  void review();
  void check() const;

 private:
  struct Accepted {};
  struct Duplicate {
    Instant since{};
    bool is_logged = false;
  };
  struct Peer {
    uint32_t incarnation = 0;
    std::optional<Instant> answered_at;  // the time of the accepted process's last answer on the current link
    std::optional<Instant> rejected_us_at;
    // The history that the peer's previous process last reported as a primary, and the time of that report.
    TimelineHistory former_copy;
    Instant former_told_at{};
  };

  void accept_process(const Node& peer, uint32_t incarnation);
  void reject(const Node& sender, const MessageReceived& e);
  bool still_answers(const Node& peer) const;
  bool rejects_this_process(const Node& peer) const;
  bool is_lasting_duplicate() const;

  std::variant<Accepted, Duplicate> state_;
  PerNode<Peer> peers_;
  bool has_rejections_ = false;
};

}  // namespace guccho::cluster
