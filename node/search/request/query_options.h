// The options that FT.SEARCH and FT.AGGREGATE share.
#pragma once

#include "node/base/time.h"
#include "node/search/schema/arguments.h"

namespace guccho::search {

struct Query;

// It refers to the command's arguments. The query that it makes owns its texts.
class QueryOptions {
 public:
  explicit QueryOptions(int default_dialect) : dialect_(default_dialect) {}

  // Reads one option. Returns false if the next argument is none of these. Errors go to `args`.
  bool read(ArgumentReader& args);
  Result<Query> make_query(const Definition& definition, std::string_view text) const;

  int dialect() const { return dialect_; }
  std::optional<Millis> timeout() const { return timeout_; }
  // `name` has no dollar sign.
  std::optional<std::string_view> parameter(std::string_view name) const;

 private:
  int dialect_;
  std::optional<Millis> timeout_;
};

}  // namespace guccho::search
