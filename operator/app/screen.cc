// Drawing on a terminal and printing lines.
#include "operator/app/screen.h"

#include <fmt/format.h>

#include <cstdio>

#include "operator/app/live_table.h"
#include "operator/app/look.h"
#include "operator/model/print.h"

namespace guccho::ops::app {
namespace {

constexpr size_t kKeptEvents = 20;  // the oldest are dropped; events.log has them all

class Terminal final : public Screen {
 public:
  void show(const RedisCluster& cluster, const std::vector<Row>& rows) override {
    const auto lines = live_table(cluster, rows, events_, terminal_size().value_or(TerminalSize()));
    std::string out = drawn_ > 0 ? fmt::format("\x1b[{}A", drawn_) : "";
    // Each line is cleared first: at the right edge, clearing afterwards would take the last character.
    for (const std::string& line : lines) out += "\x1b[K" + line + '\n';
    out += "\x1b[J";
    drawn_ = lines.size();
    std::fputs(out.c_str(), stdout);
    std::fflush(stdout);
  }
  void event(const Event& event) override {
    events_.push_back(event);
    if (events_.size() > kKeptEvents) events_.pop_front();
  }

 private:
  std::deque<Event> events_;
  size_t drawn_ = 0;  // lines
};

class Lines final : public Screen {
 public:
  void show(const RedisCluster& cluster, const std::vector<Row>& rows) override {
    for (const std::string& line : changes(rows_, rows)) print(line);
    rows_ = rows;
    auto summary = summary_lines(cluster);
    if (summary == summary_) return;
    summary_ = std::move(summary);
    for (const std::string& line : summary_) print(line);
  }
  void event(const Event& event) override {
    std::puts(fmt::format("{} {}", time_text(event.at), event_text(event)).c_str());
    std::fflush(stdout);
  }

 private:
  static void print(const std::string& line) {
    std::puts(fmt::format("{} {}", time_text(wall_clock()), line).c_str());
    std::fflush(stdout);
  }
  std::vector<Row> rows_;
  std::vector<std::string> summary_;
};

}  // namespace

std::unique_ptr<Screen> Screen::make() {
  if (terminal_size()) return std::make_unique<Terminal>();
  return std::make_unique<Lines>();
}

}  // namespace guccho::ops::app
