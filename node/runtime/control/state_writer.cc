// The thread starts with the node, since a vote must not depend on a free thread.
#include "node/runtime/control/state_writer.h"

#include <utility>

#include "node/base/clock.h"

namespace guccho::runtime {

StateWriter::StateWriter(std::string nodes_conf_path, std::string own_path)
    : nodes_conf_(std::move(nodes_conf_path)),
      own_file_(std::move(own_path)),
      thread_(std::bind_front(&StateWriter::run, this)) {}

Result<cluster::Persisted> StateWriter::write(const cluster::PersistGroup& group, Micros period,
                                              const std::function<void(Micros)>& waiting) {
  const auto replace = [this](const cluster::PersistFile& file) {
    return (file.kind == cluster::PersistFile::Kind::kOwn ? own_file_ : nodes_conf_).replace(file.text);
  };
  if (group.empty()) return group.write(replace);
  Task task([&] { return group.write(replace); });
  auto written = task.get_future();
  {
    const std::lock_guard lock(mutex_);
    task_ = std::move(task);
  }
  posted_.notify_one();
  const Instant began = monotonic_now();
  while (written.wait_for(period) != std::future_status::ready) waiting(monotonic_now() - began);
  return written.get();
}

Status StateWriter::check() {
  const Status writable = nodes_conf_.check();
  return writable ? own_file_.check() : writable;
}

void StateWriter::run(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (posted_.wait(lock, stop, [this] { return task_.valid(); })) std::exchange(task_, {})();
}

}  // namespace guccho::runtime
