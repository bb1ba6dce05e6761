// guccho-node: reads the configuration, wires the parts, waits for the end.
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <clocale>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <vector>

#include "node/app/daemon.h"
#ifdef GUCCHO_WITH_SERVICES
#include "node/app/hash_seed.h"
#include "node/app/services.h"
#endif
#include "node/base/encoding.h"
#include "node/base/log.h"
#include "node/base/version.h"
#include "node/config/live_settings.h"
#include "node/config/load.h"
#include "node/files/data_dir.h"
#include "node/files/file_access.h"
#include "node/files/text_file.h"
#include "node/machine/machine.h"
#include "node/persistence/set_aside.h"
#include "node/runtime/node.h"
#include "node/store/name_hash.h"
#include "node/supervise/supervisor.h"

namespace {

using guccho::Result;

guccho::runtime::Node* g_node = nullptr;

void on_signal(int) {
  g_node->shutdown().request_stop();
}

Result<std::string> read_file(const std::string& path) {
  return path == "-" ? guccho::files::read_text(STDIN_FILENO) : guccho::files::read_whole_file(path);
}

std::string absolute(const std::string& path) {
  char resolved[PATH_MAX];
  return realpath(path.c_str(), resolved) != nullptr ? resolved : path;
}

// As redis-server: a node that cannot say its process id serves all the same.
void write_pid_file(const std::string& path) {
  std::FILE* file = std::fopen(path.c_str(), "w");
  if (file == nullptr) return guccho::log::warning("Failed to write PID file: {}", std::strerror(errno));
  std::fprintf(file, "%d\n", static_cast<int>(getpid()));
  std::fclose(file);
}

constexpr const char* kSuperviseHelp =
    "\nUsage: guccho-node --supervise DIR\n"
    "Keeps a node running as the file DIR/desired says, which `guccho` writes; DIR/record says how its last process "
    "ended.\n";

// One line that says what is wrong, where, and what to do.
int refuse(const std::string& why) {
  std::fprintf(stderr, "guccho-node: %s\n", guccho::printable(why).c_str());
  return 1;
}

void handle_signals() {
  struct sigaction stop {};
  stop.sa_handler = on_signal;
  sigaction(SIGTERM, &stop, nullptr);
  sigaction(SIGINT, &stop, nullptr);
  signal(SIGPIPE, SIG_IGN);
  signal(SIGXFSZ, SIG_IGN);  // a file-size limit is an error of the write, as a full disk is
  signal(SIGHUP, SIG_IGN);
}

// In the data directory, where a relative name of the file begins.
guccho::Status add_live_settings(guccho::runtime::NodeOptions& options) {
  using namespace guccho;
  options.base = options.config;
  const std::string& file = options.base.live_settings_file;
  if (file.empty()) return {};
  options.base.maxclients = machine::make_room_for_clients(options.base.maxclients);
  const Result<std::string> text = files::read_whole_file(file);
  const auto settings = text ? config::parse_live_settings(*text) : fail(text.error().text);
  const auto whole = settings ? config::with_live_settings(options.base, *settings) : fail(settings.error().text);
  if (!whole) return fail("live-settings-file: " + file + ": " + whole.error().text);
  options.config = *whole;
  return {};
}

void fit_maxclients(uint32_t& maxclients) {
  const uint32_t room = guccho::machine::make_room_for_clients(maxclients);
  if (room == maxclients) return;
  guccho::log::warning("maxclients is lowered from {} to {}: raise the limit of open files (ulimit -n, LimitNOFILE)",
                       maxclients, room);
  maxclients = room;
}

}  // namespace

int main(int argc, char** argv) {
  using namespace guccho;
  const std::vector<std::string> args(argv + 1, argv + argc);
  app::hide_secrets({argv, static_cast<size_t>(argc)});
  if (!args.empty() && args[0] == "--supervise") {
    if (args.size() != 2) return refuse("--supervise: name the one directory that holds the desired state");
    if (Status s = supervise::supervise({.directory = args[1], .program = absolute("/proc/self/exe")}); !s) {
      return refuse(s.error().text);
    }
    return 0;
  }
  Result<config::CommandLine> line = config::parse_command_line(args);
  if (!line) return refuse(line.error().text);
  const config::Config defaults = machine::defaults_of_this_machine();
  if (line->action == config::CommandLine::Action::kHelp) {
    std::fputs(config::help_text(defaults).c_str(), stdout);
    std::fputs(kSuperviseHelp, stdout);
    return 0;
  }
  if (line->action == config::CommandLine::Action::kVersion) {
    std::printf("guccho-node %s (compatible with Redis 7.2)\n", std::string(guccho::release_version()).c_str());
    return 0;
  }
  std::setlocale(LC_COLLATE, "");  // for SORT ALPHA and the order of included files, before there are threads
  Result<config::Loaded> loaded =
      config::load(*line, {.read = read_file, .matching = machine::matching_files, .exists = files::may_exist}, defaults);
  if (!loaded) return refuse(loaded.error().text);

  store::set_hash_seed(app::seed_number(loaded->config.hash_seed));
  runtime::NodeOptions options;
  options.config = loaded->config;
  options.defaults = loaded->defaults;
  if (line->file) options.config_file = absolute(*line->file);
  options.executable = absolute(argv[0]);
  Result<std::string> dir = files::enter_directory(options.config.dir);
  if (!dir) return refuse(dir.error().text);
  options.config.dir = *dir;
  // Only the operator sets this variable.
  if (const char* site_file = std::getenv("GUCCHO_SITE_FILE")) {
    options.site_file = site_file;
    files::restrict_to_group(*dir);
  } else {
    const config::Config& c = options.config;
    files::restrict_to_owner(*dir, std::array{c.dbfilename, c.appendfilename, c.appenddirname, c.cluster_config_file,
                                              std::string(guccho::persistence::kSetAsideFolder)});
  }
  if (Status s = add_live_settings(options); !s) return refuse(s.error().text);
  const config::Supervised supervised = options.config.supervised;
  const bool notifies = supervised == config::Supervised::kSystemd ||
                        (supervised == config::Supervised::kAuto && app::has_service_manager());
  options.notifies = notifies;
  const bool daemonizes = options.config.daemonize && !notifies;
  Result<Descriptor> parent = daemonizes ? app::fork_daemon() : Descriptor();
  if (!parent) return refuse(parent.error().text);
  const auto level = static_cast<log::Level>(std::min<int>(static_cast<int>(options.config.loglevel), 3));
  log::set_format(static_cast<log::Format>(options.config.log_format),
                  static_cast<log::TimeFormat>(options.config.log_timestamp_format));
  if (!log::configure(level, options.config.logfile)) {
    return refuse("logfile: cannot write '" + options.config.logfile + "' (make its directory, or name another file)");
  }
  for (const std::string& w : loaded->warnings) log::warning("{}", w);
  fit_maxclients(options.config.maxclients);
  const std::string pid_file = options.config.pidfile;

  try {
    runtime::Node node(std::move(options));
    g_node = &node;
    handle_signals();
    if (Status s = node.start(); !s) {
      log::warning("Cannot start: {}", s.error().text);
      return refuse(s.error().text);
    }
#ifdef GUCCHO_WITH_SERVICES
    Result<std::unique_ptr<app::Services>> services = app::Services::start(node);
    if (!services) {
      log::warning("Cannot start: {}", services.error().text);
      return refuse(services.error().text);
    }
#endif
    if (!pid_file.empty()) write_pid_file(pid_file);
    node.accept_clients();
    if (daemonizes) app::detach(std::move(*parent));
    if (Status s = node.files().restore(); !s) {
      log::warning("Cannot start: {}", s.error().text);
      if (!pid_file.empty()) unlink(pid_file.c_str());
      return refuse(s.error().text);
    }
    if (notifies) app::notify_service_manager("READY=1\nSTATUS=Ready to accept connections");
    node.run();
    if (!pid_file.empty()) unlink(pid_file.c_str());
#ifdef GUCCHO_WITH_SERVICES
    // The services would wait for calls that the stopped node does not answer.
    std::fflush(nullptr);
    _exit(0);
#endif
  } catch (const std::exception& e) {
    return refuse(std::string("cannot go on: ") + e.what());
  }
  return 0;
}
