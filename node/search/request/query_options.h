// The options that FT.SEARCH and FT.AGGREGATE share.
#pragma once

#include "node/base/time.h"
#include "node/search/query/parser.h"
#include "node/search/schema/arguments.h"

namespace guccho::search {

// It refers to the command's arguments. The query that it makes owns its texts.
class QueryOptions {
 public:
  explicit QueryOptions(int default_dialect) : parser_{default_dialect} {}

  // Reads one option. Returns false if the next argument is none of these. Errors go to `args`.
  bool read(ArgumentReader& args);
  Result<Query> make_query(const Definition& definition, std::string_view text) const;

  int dialect() const { return parser_.dialect; }
  // TIMEOUT as it was given, also if that is 0.
  std::optional<Millis> timeout() const { return timeout_; }
  // `name` has no dollar sign.
  std::optional<std::string_view> parameter(std::string_view name) const;

 private:
  bool read_text_option(ArgumentReader& args);
  void read_parameters(ArgumentReader& args);

  ParserOptions parser_;
  Query settings_;  // all but what the parser fills
  Args in_fields_;
  std::optional<Millis> timeout_;
};

}  // namespace guccho::search
