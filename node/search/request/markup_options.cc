// The arguments of HIGHLIGHT and SUMMARIZE.
#include "node/search/request/markup_options.h"

#include <fmt/core.h>

namespace guccho::search {
namespace {

constexpr size_t kMostMarkBytes = 256;

std::string_view read_mark(ArgumentReader& args) {
  const std::string_view mark = args.text();
  if (mark.size() <= kMostMarkBytes) return mark;
  args.reject_value(fmt::format("`{}` is longer than {} bytes", excerpt(mark), kMostMarkBytes));
  return {};
}

FieldMask read_marked_fields(ArgumentReader& args, const Definition& definition) {
  if (definition.no_offsets || definition.no_highlight)
    args.reject("Cannot use HIGHLIGHT or SUMMARIZE on an index with NOOFFSETS or NOHL");
  FieldMask texts;
  for (size_t i = 0; i < definition.fields.size(); ++i) texts[i] = definition.fields[i].type == FieldType::kText;
  if (!args.consume("FIELDS")) return texts;
  FieldMask named;
  for (const std::string_view name : args.list(Definition::kMostTextFields)) {
    const std::optional<size_t> field = definition.find(name);
    if (field && texts[*field]) {
      named.set(*field);
    } else {
      args.reject_value(fmt::format("`{}` is not a TEXT field", excerpt(name)));
    }
  }
  return named;
}

void read_summary_options(ArgumentReader& args, MarkupOptions& options) {
  while (true) {
    if (args.consume("FRAGS")) {
      options.fragments = static_cast<size_t>(args.integer(1, INT32_MAX));
    } else if (args.consume("LEN")) {
      options.fragment_words = static_cast<size_t>(args.integer(1, INT32_MAX));
    } else if (args.consume("SEPARATOR")) {
      options.separator = read_mark(args);
    } else {
      return;
    }
  }
}

}  // namespace

bool read_markup_option(ArgumentReader& args, const Definition& definition, MarkupOptions& options) {
  if (args.consume("SUMMARIZE")) {
    if (options.summarized.any()) args.reject_value("It is given twice");
    options.summarized = read_marked_fields(args, definition);
    read_summary_options(args, options);
    return true;
  }
  if (!args.consume("HIGHLIGHT")) return false;
  if (options.highlighted.any()) args.reject_value("It is given twice");
  options.highlighted = read_marked_fields(args, definition);
  if (args.consume("TAGS")) {
    options.open_tag = read_mark(args);
    options.close_tag = read_mark(args);
  }
  return true;
}

}  // namespace guccho::search
