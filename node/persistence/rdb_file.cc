// The head with our mark, and copying.
#include "node/persistence/rdb_file.h"

#include <algorithm>
#include <iterator>

namespace guccho::persistence {

rdb::StreamWriter& RdbFile::begin(const dataset::Summary& summary, const Mark& mark, rdb::AuxFields more) {
  rdb::AuxFields fields = dataset::replication_fields(mark.replication_id, mark.offset);
  Mark own = mark;
  own.lineage = {};  // the summary has the whole history
  fields.emplace_back(kMarkField, print_mark(own));
  std::ranges::move(more, std::back_inserter(fields));
  summary.write(writer_, fields);
  return writer_;
}

Status RdbFile::copy(int fd, const std::function<void()>& between) {
  std::string chunk(size_t{256} << 10, '\0');
  while (status()) {
    const Result<size_t> read = files::read_at(fd, size(), chunk.data(), chunk.size());
    if (!read) return fail(read.error().text);
    if (*read == 0) break;
    append({chunk.data(), *read});
    between();
  }
  return status();
}

}  // namespace guccho::persistence
