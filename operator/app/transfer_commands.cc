// Opens the store and the clusters of a transfer, and runs its command.
#include "operator/app/transfer_commands.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <csignal>

#include "node/base/clock.h"
#include "operator/app/run.h"
#include "operator/app/time_argument.h"
#include "operator/app/transfer_screen.h"
#include "operator/app/transfer_servers.h"
#include "operator/transfer/backups/manifest.h"

namespace guccho::ops::app {
namespace {

using namespace transfer;

// SIGINT and SIGTERM end a transfer in order. Make this before any thread.
class StopSignals {
 public:
  StopSignals() {
    ::signal(SIGPIPE, SIG_IGN);
    ::sigemptyset(&signals_);
    ::sigaddset(&signals_, SIGINT);
    ::sigaddset(&signals_, SIGTERM);
    ::pthread_sigmask(SIG_BLOCK, &signals_, nullptr);
    thread_ = std::jthread([this](const std::stop_token& done) {
      const timespec turn{.tv_sec = 0, .tv_nsec = 20'000'000};
      while (!done.stop_requested()) {
        if (::sigtimedwait(&signals_, nullptr, &turn) > 0) source_.request_stop();
      }
    });
  }
  std::stop_token token() const { return source_.get_token(); }

 private:
  sigset_t signals_{};
  std::stop_source source_;
  std::jthread thread_;
};

// An archiver has a connection to each node and a file for each shard.
void raise_descriptor_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

Status read_values(const Transfer& command, TransferParts& out) {
  out.merge = {{command.patterns, command.databases}, command.overwrite, command.dry_run, command.skip_modules};
  out.packing = {command.compress, command.recipients};
  if (!command.at.empty()) {
    const Result<UnixMillis> time = parse_time_argument(command.at, wall_now());
    if (!time) return error_of(time);
    out.time = *time;
  }
  Result<AgeIdentity> identity = command.identity.empty() ? AgeIdentity() : read_age_identity(command.identity);
  if (!identity) return error_of(identity);
  out.identity = std::move(*identity);
  return check_packing(out.packing);
}

Result<TransferParts> parts_of(const Transfer& command, const std::stop_token& stop) {
  using enum Transfer::Verb;
  for (const std::string& name : {command.id, command.series, command.cluster_id, command.loss}) {
    if (!name.empty() && !is_plain_name(name))
      return fail(fmt::format("'{}' is no name: use letters, digits, '-', '_' and '.'", name));
  }
  TransferParts out{.store_stop = stop};
  if (const Status read = read_values(command, out); !read) return error_of(read);
  if (command.verb != kImport && command.verb != kCompare && command.verb != kTakeover && command.verb != kRecover) {
    auto store = open_store(command.place,
                            {command.s3_endpoint, command.s3_region, command.s3_authorities, command.s3_addressing,
                             command.s3_encryption, command.s3_kms_key, std::chrono::seconds(command.wait_seconds)},
                            stop);
    if (!store) return error_of(store);
    out.store = std::move(*store);
  }
  if (command.verb == kList || command.verb == kVerify || command.verb == kPrune) return out;
  const Result<Server> cluster = cluster_of(command);
  if (!cluster) return error_of(cluster);
  out.cluster = std::make_unique<Cluster>(*cluster, out.store ? Cluster::Follow::kCluster : Cluster::Follow::kAddress);
  if (command.verb != kImport && command.verb != kCompare) return out;
  const Result<Server> source = source_of(command);
  if (!source) return error_of(source);
  out.source = std::make_unique<Cluster>(*source);
  return out;
}

Result<TransferResult> carry_out(const Transfer& command, TransferParts& parts, const Run& run) {
  // A wrong address is reported at once, unless the caller knows that the address is right.
  const Run first{run.stop, run.progress, command.wait_for_connection ? run.patience : Millis(0)};
  for (Cluster* cluster : {parts.cluster.get(), parts.source.get()}) {
    if (cluster == nullptr) continue;
    const Status answers =
        repeat(first, [&](Attempt& attempt) { return status_of(cluster->topology(attempt.stop())); });
    if (!answers) return error_of(answers);
  }
  switch (command.verb) {
    using enum Transfer::Verb;
    case kBackup:
      return command.follow ? do_archive(command, parts, run) : do_backup(command, parts, run);
    case kList:
      return do_list(command, parts, run);
    case kVerify:
      return do_verify(command, parts, run);
    case kPrune:
      return do_prune(command, parts, run);
    case kRestore:
      return do_restore(command, parts, run);
    case kRecover:
      return do_recover(command, parts, run);
    case kImport:
      return do_import(command, parts, run);
    case kCompare:
      return do_compare(parts, run);
    case kTakeover:
      break;
  }
  return do_takeover(command, parts, run);
}

}  // namespace

int run(const Transfer& command) {
  const StopSignals signals;
  TransferScreen screen(command.json, command.result_file);
  raise_descriptor_limit();
  const DelayedStop late(signals.token(), std::chrono::seconds(10));
  Result<TransferParts> parts = parts_of(command, command.follow ? late.token() : signals.token());
  if (!parts) return screen.end(parts.error().text, kBadUsage);
  const Result<TransferResult> result =
      carry_out(command, *parts, {signals.token(), screen.progress(), std::chrono::seconds(command.wait_seconds)});
  return result ? screen.end(*result) : screen.end(result.error().text, kFailed);
}

}  // namespace guccho::ops::app
