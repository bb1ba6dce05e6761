// The thread that runs MIGRATE, one after the other.
#include "node/migration/migration.h"

#include "node/base/log.h"
#include "node/migration/host.h"
#include "node/migration/migration_run.h"

namespace guccho::migration {

void Migrations::start() {
  thread_ = std::thread([this] { run(); });
}

void Migrations::stop() {
  if (!thread_.joinable()) return;
  {
    std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  stop_.notify();
  news_.notify_one();
  thread_.join();
}

void Migrations::submit(commands::Migration migration, Done done) {
  net::PeerLogin login = net::migrate_login(*node_.config(), migration.port, {migration.user, migration.password});
  submit(std::move(migration), std::move(login), std::move(done));
}

void Migrations::submit(commands::Migration migration, net::PeerLogin login, Done done) {
  {
    std::lock_guard lock(mutex_);
    jobs_.push_back({std::move(migration), std::move(login), std::move(done)});
  }
  news_.notify_one();
}

void Migrations::run() {
  for (;;) {
    Job job;
    {
      std::unique_lock lock(mutex_);
      news_.wait(lock, [this] { return stopping_ || !jobs_.empty(); });
      if (stopping_) return;
      job = std::move(jobs_.front());
      jobs_.pop_front();
    }
    job.done(MigrationRun(node_, job.migration, job.login, stop_).run());
  }
}

}  // namespace guccho::migration
