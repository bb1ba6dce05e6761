// Requests for another node, as they are sent. They begin in database 0, and finish() takes them back there.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>

#include "node/resp/buffer.h"
#include "node/resp/request_builder.h"
#include "node/slots/slots.h"

namespace guccho::migration {

class Requests {
 public:
  void add(Database db, std::span<const std::string_view> args);
  void add(Database db, std::initializer_list<std::string_view> args) { add(db, std::span(args.begin(), args.size())); }
  void add(Database db, const resp::RequestBuilder& request);
  // Leaves `more` empty.
  void take(Requests& more);
  void finish() { select(Database()); }
  void clear();

  std::string_view bytes() const { return bytes_.view(); }
  size_t size() const { return bytes_.size(); }
  size_t count() const { return count_; }
  bool empty() const { return count_ == 0; }
  // The first argument of a request, behind its name. Linear in the requests.
  std::string_view key_of(size_t index) const;

 private:
  void select(Database db);

  resp::Buffer bytes_;
  size_t count_ = 0;
  Database db_;
};

}  // namespace guccho::migration
