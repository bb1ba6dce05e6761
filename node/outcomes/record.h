// The records about outcomes in the replication log. Each is the argument of a PING, which other servers pass over.
//
// A *batch record* holds the replies of one worker's turn, and stands before that turn's writes. It says how many bytes
// these take, so that a replica takes both or neither. A *summary* says which outcomes came before it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace guccho::outcomes {

inline constexpr std::string_view kBatchPrefix = "outcomes ";
inline constexpr std::string_view kSummaryPrefix = "sessions ";
// Of a longer reply, a record says only that the request ran.
inline constexpr size_t kLongestReply = size_t{256} << 10;

// A request on a router's link. The link's owner names the session; both ends count its requests from 1.
struct Request {
  uint64_t session = 0;
  uint64_t number = 0;
};

void put_number(std::string& out, uint64_t number);
// Takes it from the front. Nothing: the bytes end early.
std::optional<uint64_t> take_number(std::string_view& bytes);

// The outcomes of one turn, encoded. It keeps its memory.
class Entries {
 public:
  // Nothing: the reply is not known.
  void add(Request request, std::optional<std::string_view> reply);
  bool empty() const { return bytes_.empty(); }
  std::string_view bytes() const { return bytes_; }
  void clear();

 private:
  std::string bytes_;
  uint64_t session_ = 0;
};

struct BatchRecord {
  uint64_t lineage = 0;
  uint64_t covered_bytes = 0;  // of the log, behind the record
  std::string_view entries;
};
void print_batch(std::string& out, const BatchRecord& record);
// Nothing: the text is no batch record.
std::optional<BatchRecord> parse_batch(std::string_view text);

// An entry begins with one of these, or with kFirstLength plus the length of its reply.
enum Tag : uint8_t { kSession, kOk, kNotKept, kFirstLength };
inline constexpr std::string_view kOkReply = "+OK\r\n";

// Calls `visit(Request, std::optional<std::string_view> reply)`. False: the bytes are malformed from some entry on.
template <class Visit>
bool for_each_entry(std::string_view bytes, const Visit& visit) {
  for (uint64_t session = 0; !bytes.empty();) {
    const std::optional<uint64_t> tag = take_number(bytes);
    const std::optional<uint64_t> number = take_number(bytes);
    if (!tag || !number) return false;
    if (*tag == kSession) {
      session = *number;
    } else if (*tag < kFirstLength) {
      visit(Request{session, *number}, *tag == kOk ? std::optional(kOkReply) : std::nullopt);
    } else {
      const uint64_t length = *tag - kFirstLength;
      if (length > bytes.size()) return false;
      visit(Request{session, *number}, std::optional(bytes.substr(0, length)));
      bytes.remove_prefix(length);
    }
  }
  return true;
}

}  // namespace guccho::outcomes
