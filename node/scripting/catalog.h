// The function libraries of the node: what FUNCTION LOAD and its kin change, in the exclusive section, and what every
// worker reads.
//
// Names of functions ignore case. Earlier versions allowed two functions whose names differ only in case. Such twins
// still load from files, payloads and a primary, and each is found by its exact name.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"
#include "node/scripting/habits.h"
#include "node/scripting/shebang.h"

namespace guccho::scripting {

struct FunctionInfo {
  std::string name;
  std::optional<std::string> description;
  uint32_t flags = 0;
};

struct Library {
  std::string name;
  std::string code;  // as it was loaded, with its first line
  size_t code_at = 0;
  std::vector<FunctionInfo> functions;
  std::shared_ptr<Habits> habits = std::make_shared<Habits>();
};
using LibraryPtr = std::shared_ptr<const Library>;

struct LessIgnoringCase {
  using is_transparent = void;
  bool operator()(std::string_view a, std::string_view b) const;
};

struct Libraries {
  std::map<std::string, LibraryPtr, std::less<>> by_name;
  struct Place {
    LibraryPtr library;
    size_t index = 0;
    const FunctionInfo& info() const { return library->functions[index]; }
  };
  std::multimap<std::string, Place, LessIgnoringCase> functions;
};
using LibrariesPtr = std::shared_ptr<const Libraries>;

class Catalog {
 public:
  Catalog();
  ~Catalog();

  // Any thread. The first call after a change copies the index of all libraries.
  LibrariesPtr current() const;
  std::optional<Libraries::Place> find(std::string_view function) const;
  bool contains(const LibraryPtr& library) const;
  // Changes when a library is removed or replaced.
  uint64_t removals() const { return removals_.load(std::memory_order_acquire); }

  // One at a time: in the exclusive section. Errors are complete but for the code, and nothing has changed then.
  enum class OnCollision : uint8_t { kRefuse, kReplace };
  // Without `limited`, a library loads without room and beside a twin, as one from the primary or from a file must.
  Result<std::string> load(std::string_view code, OnCollision policy, bool limited = true);  // the library's name
  // All of these or none; `flush`: instead of what is there.
  Status restore(std::span<const std::string> codes, OnCollision policy, bool flush, bool limited = true);
  bool remove(std::string_view name);
  void flush();

  // A node that joins copies the cluster's libraries by itself. A program may still load them at each node, so each
  // copied text may be loaded once more. Call this on any thread, before the copies are restored.
  void note_copies(std::span<const std::string> codes);
  // In the exclusive section. True if some of these libraries exist, and each of those is a copy with the same text.
  // Those then stop counting as copies, and the caller replaces them.
  bool adopt_copies(std::span<const std::string> codes);

  // The memory of the interpreter that libraries are tried in.
  size_t memory() const;

 private:
  Result<LibraryPtr> try_out(std::string_view code, bool limited);
  // The caller holds the mutex for these.
  Status check_names(const Libraries& fresh, bool allow_twins) const;
  void install(const Libraries& fresh);
  void take_out(const std::string& name);
  void take_out_all();

  class Trial;
  std::unique_ptr<Trial> trial_;  // made for the first library
  mutable std::mutex mutex_;
  Libraries libraries_;
  mutable LibrariesPtr snapshot_;  // of libraries_; null after a change
  std::set<std::string> copies_;  // their texts
  std::atomic<uint64_t> removals_{0};
};

}  // namespace guccho::scripting
