// Write, sync, rename, sync the directory.
#include "node/files/new_file.h"

#include "node/files/page_cache.h"

namespace guccho::files {

NewFile::NewFile(Disk& disk, std::string directory, const std::string& temporary_name)
    : disk_(disk),
      directory_(std::move(directory)),
      path_(directory_ + "/" + temporary_name),
      status_(disk.remove(path_)) {
  if (!status_) return;
  if (auto file = disk_.create(path_)) {
    file_ = std::move(*file);
  } else {
    status_ = fail(file.error().text);
  }
}

NewFile::~NewFile() {
  (void)disk_.remove(path_);
}

void NewFile::limit_size(uint64_t bytes, std::string reason) {
  max_size_ = bytes;
  beyond_max_size_ = std::move(reason);
}

void NewFile::append(std::string_view bytes) {
  if (status_ && size_ + bytes.size() > max_size_) status_ = fail(beyond_max_size_);
  // Gigabytes that wait for one sync would fill the page cache, and hold up the syncs of the AOF and of nodes.conf.
  for (std::string_view piece; !(piece = bytes.substr(0, kCacheStretch)).empty(); bytes.remove_prefix(piece.size())) {
    if (status_ && ends_stretch(size_, piece.size())) status_ = file_->begin_writeback();
    if (status_) status_ = file_->append(piece);
    size_ += piece.size();
  }
}

Status NewFile::finish() {
  if (status_ && file_) status_ = file_->sync();
  file_.reset();
  return status_;
}

Status NewFile::commit(const std::string& name) {
  if (finish()) status_ = disk_.rename(path_, directory_ + "/" + name);
  if (status_) status_ = disk_.sync_directory(directory_);
  return status_;
}

}  // namespace guccho::files
