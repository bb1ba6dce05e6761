// The log on top of spdlog: thread-safe sinks, flushed at every line so that a crash loses none.
#include "node/base/log.h"

#include <fcntl.h>
#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <atomic>
#include <memory>
#include <mutex>

#include "node/base/descriptor.h"
#include "node/base/encoding.h"

namespace guccho::log {
namespace {

std::atomic<int> g_level{static_cast<int>(Level::kNotice)};
std::atomic<char> g_role{'M'};
std::atomic<Format> g_format{Format::kLegacy};
std::atomic<TimeFormat> g_time_format{TimeFormat::kLegacy};

// The character that Redis prints for each level.
constexpr char kMarks[] = {'.', '-', '*', '#'};

// Opens its file for each line, as redis-server does: logrotate renames it and tells nobody. When that fails the line
// goes to the file that was open before, and on a full disk it is lost.
class FileSink final : public spdlog::sinks::base_sink<std::mutex> {
 public:
  explicit FileSink(std::string path) : path_(std::move(path)) {}

  bool reopen() {
    Descriptor file(open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644));
    if (!file) return false;
    file_ = std::move(file);
    return true;
  }

 private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    spdlog::memory_buf_t line;
    formatter_->format(message, line);
    reopen();
    (void)!::write(file_.get(), line.data(), line.size());
  }
  void flush_() override {}

  const std::string path_;
  Descriptor file_;
};

std::shared_ptr<spdlog::logger> make_logger(spdlog::sink_ptr sink) {
  auto logger = std::make_shared<spdlog::logger>("guccho", std::move(sink));
  logger->set_pattern("%v", spdlog::pattern_time_type::local);
  logger->set_level(spdlog::level::trace);
  logger->flush_on(spdlog::level::trace);
  return logger;
}

std::string timestamp(TimeFormat format) {
  const auto now = std::chrono::system_clock::now();
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(now.time_since_epoch()).count();
  if (format == TimeFormat::kMilliseconds) return std::to_string(ms);
  const std::time_t seconds = std::chrono::system_clock::to_time_t(now);
  std::tm local{};
  localtime_r(&seconds, &local);
  char date[64];
  std::strftime(date, sizeof date, format == TimeFormat::kLegacy ? "%d %b %Y %H:%M:%S" : "%Y-%m-%dT%H:%M:%S", &local);
  if (format == TimeFormat::kLegacy) return fmt::format("{}.{:03}", date, ms % 1000);
  const long minutes = std::abs(local.tm_gmtoff) / 60;
  return fmt::format("{}.{:03}{}{:02}:{:02}", date, ms % 1000, local.tm_gmtoff < 0 ? '-' : '+', minutes / 60,
                     minutes % 60);
}

// A text may hold a client's words. No format lets them begin a line of their own.
std::string line_of(Level level, std::string_view text) {
  constexpr std::string_view kLevels[] = {"debug", "verbose", "notice", "warning"};
  const std::string time = timestamp(g_time_format.load());
  const char role = g_role.load(std::memory_order_relaxed);
  const Format format = g_format.load();
  if (format == Format::kLegacy)
    return fmt::format("{}:{} {} {} {}", getpid(), role, time, kMarks[static_cast<int>(level)], printable(text));
  const char* form = format == Format::kJson
                         ? R"({{"pid":{},"role":"{}","timestamp":"{}","level":"{}","message":"{}"}})"
                         : R"(pid={} role={} timestamp="{}" level={} message="{}")";
  return fmt::format(fmt::runtime(form), getpid(), role == 'S' ? "replica" : "primary", time,
                     kLevels[static_cast<int>(level)], escape_for_json(text));
}

std::mutex g_mutex;
std::shared_ptr<spdlog::logger>& logger() {
  static std::shared_ptr<spdlog::logger> instance = make_logger(std::make_shared<spdlog::sinks::stdout_sink_mt>());
  return instance;
}

}  // namespace

bool configure(Level level, const std::string& path) {
  set_level(level);
  try {
    spdlog::sink_ptr sink;
    if (path.empty()) {
      sink = std::make_shared<spdlog::sinks::stdout_sink_mt>();
    } else {
      spdlog::details::os::create_dir(spdlog::details::os::dir_name(path));
      const auto file = std::make_shared<FileSink>(path);
      if (!file->reopen()) return false;
      sink = file;
    }
    auto fresh = make_logger(std::move(sink));
    std::lock_guard lock(g_mutex);
    logger() = std::move(fresh);
    return true;
  } catch (const spdlog::spdlog_ex&) {
    return false;
  }
}

void set_level(Level level) { g_level.store(static_cast<int>(level), std::memory_order_relaxed); }
bool enabled(Level level) { return static_cast<int>(level) >= g_level.load(std::memory_order_relaxed); }
void set_role(char role) { g_role.store(role, std::memory_order_relaxed); }

void write(Level level, std::string_view text) {
  std::shared_ptr<spdlog::logger> out;
  {
    std::lock_guard lock(g_mutex);
    out = logger();
  }
  out->log(spdlog::level::info, spdlog::string_view_t(line_of(level, text)));
}

void set_format(Format format, TimeFormat time_format) {
  g_format.store(format);
  g_time_format.store(time_format);
}

}  // namespace guccho::log
