// Writes each command in the Redis protocol.
#include "node/persistence/tail_record.h"

#include <array>
#include <string>

#include "node/resp/writer.h"

namespace guccho::persistence {

void TailRecord::select(Database db) {
  if (std::exchange(db_, db) == db) return;
  resp::append_request(pending_, std::array<std::string_view, 2>{"SELECT", std::to_string(db.value)});
}

void TailRecord::write(Database db, Arguments command) {
  if (transaction_ == Transaction::kEmpty) {
    pending_.append(resp::kMultiRequest);
    transaction_ = Transaction::kWritten;
  }
  select(db);
  resp::append_request(pending_, command);
}

void TailRecord::transaction(bool begins) {
  if (transaction_ == Transaction::kWritten) pending_.append(resp::kExecRequest);
  transaction_ = begins ? Transaction::kEmpty : Transaction::kNone;
}

Status TailRecord::pace() {
  file_.append(pending_.view());
  pending_.clear();
  between_();
  return file_.status();
}

}  // namespace guccho::persistence
