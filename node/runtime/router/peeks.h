// How blocking commands on keys of several primaries wait. A *peek* waits at one owner and takes nothing. Its answer
// wakes the job that has waited longest, which then tries its command again.
//
// The jobs of a worker share equal peeks. A peek is sent again while jobs wait for it, so several elements wake several
// jobs. A peek that nobody needs is left to run out, which keeps its connection open for the next one.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/runtime/router/job.h"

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
    friend auto operator<=>(const Peek&, const Peek&) = default;
  };

  // A job's wait for any of some peeks.
  class Wait {
   public:
    Wait(Job& job, std::vector<Peek> peeks);
    ~Wait() { leave(); }
    Wait(const Wait&) = delete;
    Wait& operator=(const Wait&) = delete;

    bool is_over() const { return peeks_.empty(); }

   private:
    friend class Peeks;
    void leave();

    Job& job_;
    std::vector<Peek> peeks_;
  };

 private:
  static Steps keep_peeking(Job& job);

  std::map<Peek, std::map<uint64_t, Wait*>> waiters_;  // by the job's ID, which grows. Each peek here has a job
  std::map<uint64_t, Peek> of_job_;
};

}  // namespace guccho::runtime
