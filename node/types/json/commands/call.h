// One run of a JSON command. The first error takes back its changes and replaces its reply.
#pragma once

#include "node/commands/context.h"
#include "node/types/json/editor.h"
#include "node/types/json/matches.h"
#include "node/types/json/parser.h"
#include "node/types/json/printer.h"

namespace guccho::json {

// Each thread has one, so that usual commands allocate nothing.
struct Workspace {
  // The place of a match's packed result in `results`.
  struct Outcome {
    bool has_right_kind = false;
    uint32_t size = 0;  // 0: the reply is null
    size_t offset = 0;
  };
  struct Change {
    std::string_view key;
    bool is_new;
  };

  size_t bytes() const;

  Parser parser;
  Path path;
  Matches matches;
  Editor::Scratch scratch;
  Buffer arguments;  // packed
  Buffer new_value;
  Buffer results;
  std::vector<Outcome> outcomes;
  std::vector<Change> changes;
};

// A function that returns false or nullopt has recorded an error, or has found an earlier one.
class Call {
 public:
  explicit Call(commands::Context& context);
  ~Call();
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  // Announces the changes as this keyspace event, or answers with the error.
  void finish(std::string_view event);

  // Without that argument, the path is the root.
  bool read_path(size_t argument);
  // The result is valid until the next call.
  std::optional<Run> read_values(size_t first, size_t count);
  std::optional<Value> read_value(size_t argument);
  std::optional<int64_t> read_integer(size_t argument, int64_t if_absent = 0);

  // The key may be absent.
  std::optional<Document> open(size_t argument = 1);
  // Call it after the changes of the document that was opened last.
  void note_changes(const Document& document);

  // For a command that reads all of each match. Matches may overlap, so a small document can ask for endless work.
  bool afford_whole_matches();

  void refuse(std::string_view text) { budget.fail("ERR", text); }
  void refuse_arity();
  void refuse_absent_key() { refuse("could not perform this operation on a key that doesn't exist"); }
  // For a legacy path that has no match, or none of that kind.
  void refuse_path(std::string_view wanted_kind = {});

  // The text of a bulk string goes straight into the reply, and then gets its length.
  template <class Write>
  void reply_text(const Write& write, Layout layout = {}) {
    const size_t start = c.reply.buffer().size();
    Printer printer(c.reply.buffer(), budget, reply_start_, layout);
    write(printer);
    frame_as_bulk(start);
  }
  void reply_number(Value number);
  bool may_reply(size_t more) { return budget.allows_reply(c.reply.buffer().size() - reply_start_ + more); }

  commands::Context& c;
  Workspace& space;
  const Path& path = space.path;
  Matches& matches = space.matches;
  Budget budget;
  Editor editor{budget, space.scratch};

 private:
  void frame_as_bulk(size_t start);

  const size_t reply_start_;
  size_t noted_changes_ = 0;
  bool opened_absent_key_ = false;
};

}  // namespace guccho::json
