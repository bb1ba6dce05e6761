// Packs the events of nlohmann's parser, and words its errors.
#include <fmt/core.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "node/types/json/limits.h"
#include "node/types/json/parser.h"

namespace guccho::json {
namespace {

std::unexpected<Error> error_at(std::string_view text, size_t offset, std::string_view reason) {
  const std::string_view before = text.substr(0, offset);
  const size_t line_start = before.rfind('\n') + 1;
  return fail(fmt::format("invalid JSON at line {} column {}: {}", std::ranges::count(before, '\n') + 1,
                          before.size() - line_start + 1, reason));
}

// The library's message also has its own error number, and quotes the user's bytes.
std::string_view reason_in(std::string_view message) {
  constexpr std::string_view kSeparator = " - ";
  if (!message.contains(kSeparator)) return "number out of range";
  message.remove_prefix(message.find(kSeparator) + kSeparator.size());
  return message.substr(0, message.find("; last read"));
}

// The library calls these functions, and stops when one returns false.
class EventPacker {
 public:
  EventPacker(std::string_view text, Buffer& out) : text_(text), out_(out) {}
  const Status& status() const { return status_; }

  bool null() { return add(pack_tag, kNull); }
  bool boolean(bool value) { return add(pack_boolean, value); }
  bool number_integer(int64_t value) { return add(pack_integer, value); }
  bool number_unsigned(uint64_t value) { return add(pack_unsigned, value); }
  bool number_float(double value, const std::string& /*text*/) { return add(pack_real, value); }
  bool string(std::string_view value) { return add(pack_string, value, ""); }
  bool key(std::string_view name) { return string(name); }
  static bool binary(const nlohmann::json::binary_t& /*bytes*/) { return false; }

  bool start_object(size_t size) { return start_array(size); }
  bool start_array(size_t /*size*/) {
    if (open_.size() == kMostDepth) status_ = fail(std::string(kTooDeep));
    open_.push_back({open_container(out_), 0});
    return status_.has_value();
  }
  bool end_object() { return add(close_unchecked_object, pop().start); }
  bool end_array() {
    const Open array = pop();
    return add(close_container, array.start, Kind::kArray, array.count);
  }

  bool parse_error(size_t bytes_read, const std::string& /*token*/, const std::exception& error) {
    status_ = error_at(text_, bytes_read - 1, reason_in(error.what()));
    return false;
  }

 private:
  struct Open {
    size_t start;
    uint32_t count;
  };

  bool add(auto pack, auto... arguments) {
    pack(out_, arguments...);
    if (!open_.empty()) ++open_.back().count;
    return true;
  }
  Open pop() {
    const Open last = open_.back();
    open_.pop_back();
    return last;
  }

  const std::string_view text_;
  Buffer& out_;
  std::vector<Open> open_;
  Status status_;
};

}  // namespace

Status parse_as_stream(std::string_view text, Buffer& out) {
  if (text.size() > kMostTextBytes) return fail(std::string(kTooLong));
  // The library would take this byte for the end of the text.
  if (text.contains('\0')) return error_at(text, text.find('\0'), "a zero byte; the text must be UTF-8");
  EventPacker packer(text, out);
  nlohmann::json::sax_parse(text.begin(), text.end(), &packer);
  return packer.status();
}

}  // namespace guccho::json
