// What the router sends to a node, and how it reads the reply.
//
// A script may return any error, MOVED and TRYAGAIN too. So it goes as a transaction of its own: there its result is an
// element of EXEC's reply, and only what is not is the node's refusal.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "node/commands/command.h"
#include "node/commands/part.h"
#include "node/commands/session.h"
#include "node/resp/buffer.h"
#include "node/resp/marks.h"
#include "node/runtime/router/links/router_reply.h"
#include "node/scripting/script_cache.h"

namespace guccho::runtime {

class ScriptInspector;

// A command, or a whole transaction.
struct Message {
  std::string request;  // of a transaction: what stands between MULTI and EXEC
  size_t commands = 1;  // in `request`
  bool transaction = false;
  bool writes = false;
  bool kept = false;  // the node is asked for its outcome if the link breaks
  bool script = false;
  resp::Marks marks = 0;                               // of its last request; only if Upstream::takes_marks()
  bool may_be_delayed = false;                         // see Upstreams::delay()
  bool checks_rights = false;                          // commands::checks_rights_itself, of it or of a command in it
  commands::RoutedClient client = {};                  // for client-side caching
  std::string opening;                                 // begins its transaction (commands/part.h); empty: MULTI does
  std::string proxy_exec;                              // ends its transaction (proxy_exec.h); empty: EXEC does
  std::vector<scripting::ScriptCache::Entry> scripts;  // that it names by SHA-1: the node is given them first

  // A command that goes as a transaction of its own.
  bool wrapped() const { return !transaction && (script || !proxy_exec.empty()); }
  // Makes it a step of a transaction over several primaries.
  void open_with(const commands::Part& part);
  // Notes what a client's command in it needs.
  void describe(ScriptInspector& inspector, const commands::CommandSpec& spec, std::span<const std::string_view> args);
  // Returns how many replies come before the one that counts.
  size_t write_to(resp::Buffer& out, bool asking) const;
};

void append_encoded(std::string& request, std::span<const std::string_view> words);
std::string encode(std::span<const std::string_view> words);
inline std::string encode(std::initializer_list<std::string_view> words) {
  return encode(std::span(words.begin(), words.size()));
}
// The words of the first command, as views into `request`.
std::vector<std::string_view> decode(std::string_view request);
void decode(std::string_view request, std::vector<std::string_view>& words);

// Valid while the bytes are from which it was made.
class Outcome {
 public:
  // `first_error`: of the replies before `reply`; empty: none.
  Outcome(const Message& message, std::string_view reply, std::string_view first_error);

  // A script's own error is Fault::kOther, whatever its text.
  Fault fault() const { return fault_; }
  bool refused() const { return is_refusal(fault_) && fault_ != Fault::kScriptSpans; }
  // The refusal, or else the client's reply.
  std::string_view reply() const { return reworded_.empty() ? reply_ : reworded_; }

 private:
  std::string_view reply_;
  std::string reworded_;
  Fault fault_ = Fault::kNone;
};

inline constexpr std::string_view kNoScriptReply = "-NOSCRIPT No matching script. Please use EVAL.\r\n";

}  // namespace guccho::runtime
