// Keeps one node ID to one process, for example when a node's directory was copied. See docs/internals/timelines.md.
//
// An *incarnation* is a random number for one start of a process. A node accepts a peer's new incarnation only when
// the old one has closed its link or has stopped answering.
//
// States:    this process is Accepted, or it is a Duplicate while at least half of the answering peers reject it.
// Messages:  each header has the incarnation. A PONG may reject it. A health note tells of a duplicate's writes.
// Saved:     nothing.
// Waits:     a rejection expires after two timeouts, unless the peer repeats it.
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

  // A duplicate serves nothing.
  bool is_duplicate() const { return std::holds_alternative<Duplicate>(state_); }

  // Returns false if the member's message must be ignored.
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
    std::optional<Instant> answered_at;  // by that incarnation, on the present link
    std::optional<Instant> rejected_us_at;
    // What the former incarnation last told as a primary.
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
