// How blocking commands on keys of several primaries wait. A *peek* waits at one owner and takes nothing. Its answer
// wakes the job that has waited longest, which then tries its command again.
//
// The jobs of a worker share equal peeks. A peek is sent again while jobs wait for it, so several elements wake several
// jobs. A peek that nobody needs is left to run out, which keeps its connection open for the next one.
//
// If the command takes what it finds, the peek stands in line for the first of its jobs. The owner orders it among its
// other blocked clients by the time that this job has waited. With its answer, the owner reserves the key for that
// job's client (locks/lock_table.h), and the job has its *turn*. At a timeout it reserves all keys. The connection's
// next peek ends these reservations.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/runtime/router/forwarding/job.h"

namespace guccho::runtime {

class Peeks {
 public:
  // The timeout of each peek.
  static constexpr std::string_view kSeconds = "1";
  static constexpr std::string_view kMillis = "1000";

  struct Peek {
    Database db;
    Slot slot;
    std::string request;
    std::string farewell;  // a short peek that only ends the reservations. Empty: this peek does not stand in line
    bool is_of_streams = false;
    friend auto operator<=>(const Peek&, const Peek&) = default;
  };

  // A job's wait for any of some peeks, and then its turn.
  class Wait {
   public:
    Wait(Peeks& all, Job& job, std::vector<Peek> peeks);
    ~Wait();
    Wait(const Wait&) = delete;
    Wait& operator=(const Wait&) = delete;

    bool is_over() const { return peeks_.empty(); }
    // The key that was reserved, also after the turn.
    const std::optional<std::string>& reserved_key() const { return reserved_key_; }
    void end_turn();

   private:
    friend class Peeks;
    void leave();

    Peeks& all_;
    Job& job_;
    std::vector<Peek> peeks_;
    std::optional<std::string> reserved_key_;
    uint64_t turn_from_ = 0;  // the job of the peek that waits for the end of the turn
  };

 private:
  using Waiters = std::map<uint64_t, Wait*>;  // by the job's ID, which grows

  Steps keep_peeking(Job& job, Peek peek);
  Steps give_turn(Job& job, Wait& first, std::string_view key);
  static void wake(Job& job, Waiters& waiters, const Peek& peek, const Call& call);

  std::map<Peek, Waiters> waiters_;  // each peek here has a job
  std::set<uint64_t> in_turn_;       // the jobs of peeks that wait for the end of a turn
};

}  // namespace guccho::runtime
