// The checksum of an incremental file. Each write of commands ends with a line that Redis skips:
//
//   #SUM OFFSET DIGITS
//
// OFFSET is the position in the replication log. DIGITS are the low 32 bits of XXH3 over all commands of the file up to
// this line, in hexadecimal. So a line also notices when an earlier write is missing.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace guccho::persistence {

inline constexpr std::string_view kSumLine = "#SUM ";

class AofChecksum {
 public:
  AofChecksum();
  ~AofChecksum();
  AofChecksum(const AofChecksum&) = delete;
  AofChecksum& operator=(const AofChecksum&) = delete;

  void reset();
  void copy_from(const AofChecksum& other);
  void add(std::string_view commands);
  void append_line(std::string& out, int64_t offset) const;
  // `line` has no line end.
  bool matches(std::string_view line) const;

 private:
  struct State;
  uint32_t value() const;

  std::unique_ptr<State> state_;
};

// Returns nullopt if `bytes` do not end with such a line.
struct LastSumLine {
  size_t size = 0;
  int64_t offset = 0;
};
std::optional<LastSumLine> last_sum_line(std::string_view bytes);

}  // namespace guccho::persistence
