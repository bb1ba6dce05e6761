// The file has one line: the boot ID, the era and an offset. Each start and each full sync begins a new era. So the
// file never fits an AOF that went on without it.
#include "node/persistence/kept_boot.h"

#include <fmt/format.h>

#include <sstream>

#include "node/base/log.h"
#include "node/files/data_dir.h"
#include "node/files/new_file.h"

namespace guccho::persistence {

uint64_t KeptBoot::read(uint64_t era, int64_t offset) const {
  std::istringstream words(files::read_whole_file(names_.path(name())).value_or(""));
  uint64_t boot = 0;
  uint64_t kept_era = 0;
  int64_t kept_offset = 0;
  words >> boot >> kept_era >> kept_offset;
  const bool is_valid = words && boot % 2 == 1 && boot <= INT64_MAX;
  return is_valid && kept_era == era && kept_offset <= offset ? boot : 0;
}

void KeptBoot::keep(uint64_t boot, uint64_t era, int64_t offset) {
  kept_ = boot;
  is_erased_ = false;
  files::NewFile file(disk_, names_.directory, names_.temporary("in-sync"));
  file.append(fmt::format("{} {} {}\n", boot, era, offset));
  const Status written = file.commit(name());
  if (!written) log::warning("This replica will not count as in sync after a restart: {}", written.error().text);
}

bool KeptBoot::erase() {
  kept_ = 0;
  if (is_erased_) return true;
  needs_sync_ = needs_sync_ || files::may_exist(names_.path(name()));
  is_erased_ = !needs_sync_ || (disk_.remove(names_.path(name())) && disk_.sync_directory(names_.directory));
  return is_erased_;
}

}  // namespace guccho::persistence
