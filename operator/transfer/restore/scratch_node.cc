// Starting the node, and taking its snapshot.
#include "operator/transfer/restore/scratch_node.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "node/base/clock.h"
#include "node/base/random.h"
#include "node/base/words.h"
#include "node/machine/machine.h"
#include "operator/transfer/keys/sync.h"
#include "operator/transfer/store/child.h"
#include "operator/transfer/target/target.h"

namespace guccho::transfer {
namespace {

// A bound socket keeps the system from giving the port to others. The node can still listen there.
struct ReservedPort {
  Descriptor socket{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  uint16_t number = 0;  // 0: there is none

  ReservedPort() {
    sockaddr_in address{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof address;
    auto* const any = reinterpret_cast<sockaddr*>(&address);
    const int on = 1;
    if (::bind(socket.get(), any, size) == 0 && ::getsockname(socket.get(), any, &size) == 0 &&
        ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0) {
      number = ntohs(address.sin_port);
    }
  }
};

// Three quarters of the machine's available memory. In a container, this program keeps a part of the limit for itself.
uint64_t spare_memory() {
  constexpr uint64_t kOwnMemory = uint64_t{256} << 20;
  const std::string figures = read_small_file("/proc/meminfo").value_or("");
  std::string_view kibibytes = info_field(figures, "MemAvailable");
  kibibytes.remove_prefix(std::min(kibibytes.find_first_not_of(' '), kibibytes.size()));
  const uint64_t of_machine = (static_cast<uint64_t>(number_in(kibibytes)) << 10) / 4 * 3;
  const uint64_t container = machine::memory_of_this_container().limit;
  return container == 0 ? of_machine : std::min(of_machine, container - std::min(container / 4, kOwnMemory));
}

class ScratchNode {
 public:
  explicit ScratchNode(const ScratchOptions& options)
      : options_(options), memory_limit_(options.memory_limit != 0 ? options.memory_limit : spare_memory()) {}

  // `snapshot` may be null.
  Status run(const Writes& write, Spool* snapshot, Attempt& attempt) {
    if (const Status started = start(); !started) return explained(started.error(), attempt);
    Status status = wait_until_ready(attempt);
    if (status) status = fill(write, attempt);
    if (status && snapshot != nullptr) status = take_snapshot(*snapshot, attempt);
    if (status) return {};
    const Status ended = process_.has_ended() ? process_.wait() : Status();
    return explained(ended ? status.error() : ended.error(), attempt);
  }

 private:
  Status explained(const Error& error, const Attempt& attempt) const {
    if (attempt.stop().stop_requested()) return fail(std::string(kStopped));
    if (!lacks_memory(error)) return fail("while a guccho-node on this machine replayed the log: " + error.text);
    std::string_view reply = error.text;
    if (reply.starts_with(kTooSmall)) reply.remove_prefix(kTooSmall.size());
    return fail(fmt::format("a guccho-node on this machine cannot replay the log in {} MiB (--replay-memory): {}",
                            memory_limit_ >> 20, reply));
  }

  Status start() {
    if (port_.number == 0 || bus_port_.number == 0) return fail("there is no free port on 127.0.0.1");
    const Result<std::string> folder = owner_of_folder_.make_folder();
    if (!folder) return error_of(folder);
    const Descriptor config = memory_file(fmt::format(
        "bind 127.0.0.1\nport {}\ncluster-port {}\nrequirepass {}\ndir {}\nadmin-socket \"\"\n"
        "appendonly no\nloglevel warning\nio-threads 1\ndatabases 4096\nmaxmemory {}\nproto-max-bulk-len 4095mb\n"
        "client-query-buffer-limit 16gb\nmemory-limit {}\n",
        port_.number, bus_port_.number, password_, quote_word(*folder), options_.maxmemory, memory_limit_));
    return process_.start({"guccho-node", "-"}, config.get(), -1);
  }

  // A node answers other commands some time before it grants a snapshot.
  Status wait_until_ready(Attempt& attempt) {
    for (const Instant end = monotonic_now() + kUsualPatience;;) {
      Spool empty;
      Status ready = take_snapshot(empty, attempt);
      if (ready || process_.has_ended() || monotonic_now() > end || !pause_for(attempt.stop(), Millis(5))) return ready;
    }
  }

  Status fill(const Writes& write, Attempt& attempt) {
    Result<Target> target = Target::open(cluster_, attempt);
    Status status = target ? target->set_mark(0, {.state = IntakeMark::State::kFollowing, .run = 1, .source = 1})
                           : error_of(target);
    if (!status) return status;
    Feed feed(cluster_, target->shards(), attempt);
    status = write(feed);
    return status ? feed.settle() : status;
  }

  Status take_snapshot(Spool& snapshot, Attempt& attempt) {
    Result<Connection> link = open_connection({.address = cluster_.address(), .password = password_}, attempt.stop());
    Status status = link ? greet_as_replica(*link, Wanted::kSnapshot) : error_of(link);
    if (status) status = ask_for_sync(*link);
    if (status) status = status_of(read_sync_answer(*link));
    return status ? read_snapshot(*link, std::bind_front(&Spool::append, &snapshot)) : status;
  }

  const ScratchOptions& options_;
  const uint64_t memory_limit_;
  const ReservedPort port_;
  const ReservedPort bus_port_;
  const std::string password_ = random_node_id().str();
  Cluster cluster_{{.address = {"127.0.0.1", port_.number}, .password = password_}};
  Spool owner_of_folder_;
  Child process_;
};

}  // namespace

Status try_in_scratch_node(const Writes& write, Attempt& attempt, const ScratchOptions& options) {
  return ScratchNode(options).run(write, nullptr, attempt);
}

Result<Spool> run_in_scratch_node(const Writes& write, Attempt& attempt, const ScratchOptions& options) {
  Spool snapshot;
  if (const Status ran = ScratchNode(options).run(write, &snapshot, attempt); !ran) return error_of(ran);
  return snapshot;
}

bool lacks_memory(const Error& error) {
  return is_reply(error, "OOM");
}

Status read_spooled_snapshot(const Spool& snapshot, KeySink& sink, const Run& run) {
  RdbInput rdb("a shard's snapshot", sink, snapshot.size());
  const Status read = snapshot.read([&](std::string_view bytes) {
    run.progress.add(bytes.size());
    return run.stop.stop_requested() ? fail(std::string(kStopped)) : rdb.feed(bytes);
  });
  return read ? rdb.finish() : read;
}

}  // namespace guccho::transfer
