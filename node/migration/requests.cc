// Encoding requests, and finding one of them again.
#include "node/migration/requests.h"

#include <charconv>
#include <utility>

#include "node/resp/writer.h"

namespace guccho::migration {
namespace {

// The number of a line such as "*3" or "$5", which is consumed.
size_t take_length(std::string_view& bytes) {
  size_t length = 0;
  std::from_chars(bytes.begin() + 1, bytes.end(), length);
  bytes.remove_prefix(bytes.find('\n') + 1);
  return length;
}

}  // namespace

void Requests::select(Database db) {
  if (std::exchange(db_, db) == db) return;
  const std::string number = std::to_string(db.value);
  add(db, {"SELECT", number});
}

void Requests::add(Database db, std::span<const std::string_view> args) {
  select(db);
  resp::append_request(bytes_, args);
  ++count_;
}

void Requests::add(Database db, const resp::RequestBuilder& request) {
  select(db);
  request.append_to(bytes_);
  ++count_;
}

void Requests::take(Requests& more) {
  if (more.empty()) return;
  finish();
  bytes_.append(more.bytes());
  count_ += more.count_;
  db_ = more.db_;
  more.clear();
}

void Requests::clear() {
  constexpr size_t kKeptBytes = size_t{1} << 20;
  bytes_.clear();
  bytes_.shrink(kKeptBytes);
  count_ = 0;
  db_ = Database();
}

std::string_view Requests::key_of(size_t index) const {
  std::string_view rest = bytes();
  for (size_t request = 0; !rest.empty(); ++request) {
    for (size_t argument = 0, count = take_length(rest); argument < count; ++argument) {
      const size_t length = take_length(rest);
      if (request == index && argument == 1) return rest.substr(0, length);
      rest.remove_prefix(length + 2);
    }
  }
  return {};
}

}  // namespace guccho::migration
