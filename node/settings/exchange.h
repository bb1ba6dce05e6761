// Brings the tables of two members together, on each bus link between them. Both ends of a link do the same.
//
// Messages:  a *summary* has the sender's digests, the sequence number up to which it has sent its changes, and a
//            receipt. It is sent whenever it changes. A *setting* is one entry. An end sends no setting before the
//            other end's first summary, and none while their digests of versions are equal.
// Saved:     nothing. A new link begins at the start of the table.
// Waits:     none. A link without room is tried again by the next flush().
// Invariant: a receipt says that the node has saved, and has tried to apply, all changes up to that number.
#pragma once

#include <optional>
#include <unordered_map>

#include "node/base/types.h"
#include "node/bus/light.h"
#include "node/settings/table.h"

namespace guccho::settings {

class Exchange {
 public:
  using Link = uint64_t;

  class Host {
   public:
    virtual ~Host() = default;
    virtual bool has_room(Link link) const = 0;
    virtual void transmit(Link link, const bus::LightFrame& frame) = 0;
  };

  // The last summary that a member has sent, on any link.
  struct Peer {
    Sequence receipt = 0;
    uint64_t values = 0;        // its digest of values
    uint64_t refusals = 0;      // its digest of refusals
    bool has_sent_all = false;  // at least once
    bool is_informed = false;   // then it had itself heard of what it had missed
  };

  explicit Exchange(Host& host) : host_(host) {}

  static bool takes(const bus::LightFrame& frame) {
    return frame.type == bus::LightFrame::Type::kSetting || frame.type == bus::LightFrame::Type::kSettingsSummary;
  }

  // Only an encrypted link carries the bus's secret.
  void open(Link link, const NodeId& peer, bool is_encrypted);
  bool is_open(Link link) const { return ends_.contains(link); }
  void close(Link link) { ends_.erase(link); }

  // For an open link. Returns false if the frame is malformed.
  [[nodiscard]] bool receive(Link link, const bus::LightFrame& frame, Table& table);
  // `saved` says how far the table is on disk. Returns false if some link had no room for all its settings.
  bool flush(const Table& table, Sequence saved, bool is_informed);

  // Null if the member has sent no summary.
  const Peer* find(const NodeId& peer) const;
  void keep_peers_if(const std::function<bool(const NodeId&)>& is_member);

 private:
  struct Summary {
    Sequence sent = 0;
    Sequence receipt = 0;
    uint64_t versions = 0;
    uint64_t values = 0;
    uint64_t refusals = 0;
    bool has_heard = false;  // the sender has got a summary on this link
    bool has_sent_all = false;
    bool is_informed = false;
    friend bool operator==(const Summary&, const Summary&) = default;
  };
  // The peer gets a receipt for `theirs` once this node's table is saved and settled up to `ours`.
  struct Debt {
    Sequence theirs = 0;
    Sequence ours = 0;
  };
  struct End {
    NodeId peer;
    bool is_encrypted = false;
    Sequence sent = 0;
    Sequence receipt = 0;
    std::optional<Debt> debt;
    std::optional<Summary> heard;
    std::optional<Summary> told;
  };

  static std::optional<Summary> summary_in(std::string_view text);
  void take_summary(End& end, const Summary& summary);
  void send_settings(Link link, End& end, const Table& table);
  void send_summary(Link link, End& end, const Summary& summary);
  static void review_debt(End& end, const Table& table, Sequence saved);

  Host& host_;
  std::unordered_map<Link, End> ends_;
  std::unordered_map<NodeId, Peer> peers_;
};

}  // namespace guccho::settings
