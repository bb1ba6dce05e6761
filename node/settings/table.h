// The shared settings that one node knows.
//
// Each change of an entry gives it the next sequence number of this process. The file and each bus link remember the
// last number that they have taken, so neither needs a queue of its own.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <span>
#include <vector>

#include "node/base/time.h"
#include "node/settings/setting.h"

namespace guccho::settings {

using Sequence = uint64_t;

class Table {
 public:
  // A deleted user's entry keeps a node that was away from bringing the user back. See forget_deleted_users().
  static constexpr size_t kKeptDeletedUsers = 4096;

  const Setting* find(std::string_view name) const;
  size_t size() const { return entries_.size(); }
  Sequence head() const { return head_; }
  // Visits the entries that have changed after `sequence`, the oldest first, until `visit` returns false.
  void for_each_after(Sequence sequence, const std::function<bool(Sequence, const Setting&)>& visit) const;

  // Two nodes with this digest have nothing to send to each other.
  uint64_t digest_of_versions() const { return versions_; }
  // Two nodes with this digest have the same directives and users in force.
  uint64_t digest_of_values() const { return values_; }
  // Of the versions that this node could not apply. It is 0 if there is none.
  uint64_t digest_of_refusals() const { return refusals_; }

  // ---- changes ----
  // For a change that is in force here already. Its version is above all that this node knows, whatever the clock says.
  void set(std::string name, std::string value, UnixMillis now);
  // Takes a setting of another node or of the file, if it is newer. A directive or user is then *pending*.
  bool merge(Setting setting);
  // The value has changed at this node only. An entry keeps its version, and a setting without an entry gets none.
  void note_local_value(std::string_view name, std::string value);
  // No other node gets the present directives and users.
  void unshare();
  void erase_if(const std::function<bool(const Setting&)>& is_erased);
  // Call it only while all members have the same values. It keeps the newest kKeptDeletedUsers of those that `may_go`.
  void forget_deleted_users(const std::function<bool(const Setting&)>& may_go);

  // ---- putting settings in force ----
  std::vector<Setting> pending() const;
  bool has_pending() const { return !pending_.empty(); }
  // Whether the node has tried each change up to this one.
  bool is_settled(Sequence through) const { return pending_.empty() || *pending_.begin() > through; }
  // Does nothing if the entry has a newer version by now.
  void settle(const Setting& tried, bool is_in_force);
  // The settings that the node has refused become pending again.
  void retry_refused();

 private:
  struct Entry {
    Setting setting;
    Sequence sequence = 0;
    bool is_in_force = false;
    bool is_refused = false;  // also while the node tries again
  };
  using Entries = std::map<std::string, Entry, std::less<>>;

  void put(Setting setting, bool is_in_force);
  void unlist(const Entry& entry);
  void toggle_digests(const Entry& entry);

  Entries entries_;
  std::map<Sequence, Entry*> by_sequence_;
  std::set<Sequence> pending_;
  std::set<Sequence> refused_;
  Sequence head_ = 0;
  int64_t newest_stamp_ = 0;
  size_t deleted_users_ = 0;
  uint64_t versions_ = 0;
  uint64_t values_ = 0;
  uint64_t refusals_ = 0;
};

}  // namespace guccho::settings
