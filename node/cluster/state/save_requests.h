// Which of the two state files must be written, and how soon. saving.cc writes them at the end of a step.
#pragma once

#include <string>

#include "node/cluster/state/disk_delay.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/view_changes.h"

namespace guccho::cluster {

struct SaveRequests {
  ViewChanges& changes;
  const Membership& nodes;

  // These two files must be written in this step.
  bool nodes_conf = false;
  bool own_file = false;
  bool later = false;  // worth writing within a second, and promises nothing
  bool soon = false;   // news of others, which promises nothing and should survive a crash
  // The own file lists something that has ended. It may be written only behind a nodes.conf that has the outcome.
  bool own_outdated = false;
  bool is_claim = false;   // see Promises::mark_claim
  std::string error = {};  // why the files cannot be written; empty: they can
  DiskDelay delay = {};

  // Something about others that came from where it is on disk already: nothing that we say promises it, and a vote, for
  // which it matters, saves everything. Lost in a crash, it is as if the news had not reached us yet.
  void learned() {
    soon = true;
    changes.note(Urgency::kSoon);
  }
  // We voted, or gave something up. If the write fails, the vote stays here and the rest goes on.
  void save_now() {
    nodes_conf = true;
    changes.note(Urgency::kNow);
  }
  // We took a role, an epoch or slots, or obeyed an order. Nothing goes on before it is on disk.
  void must_save() {
    is_claim = true;
    save_now();
  }
  // Likewise of our own file: a generation or a voter list.
  void must_save_own() { own_file = is_claim = true; }
  void note_ended() {
    own_outdated = later = true;
    changes.note_topology();
    changes.note(Urgency::kNow);
  }
  // Our own file names members and their slots: a restart must find these in nodes.conf.
  void save_own_with_members() {
    own_file = true;
    nodes_conf |= soon || nodes.has_unsaved();
  }
  bool can_save() const { return error.empty(); }
};

}  // namespace guccho::cluster
