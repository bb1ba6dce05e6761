// On a terminal, one line of standard error shows the progress. Elsewhere it is a line every few seconds.
#include "operator/app/transfer_screen.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <fstream>

#include "node/base/clock.h"
#include "operator/app/run.h"
#include "operator/app/terminal.h"
#include "operator/transfer/backups/manifest.h"
#include "operator/transfer/client/connection.h"

namespace guccho::ops::app {
namespace {

using transfer::Progress;

constexpr std::string_view kEraseLine = "\r\x1b[K";

void put(std::FILE* file, const std::string& text) {
  std::fputs(text.c_str(), file);
  std::fflush(file);
}

std::string line_of(const nlohmann::ordered_json& json) {
  return json.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace) + "\n";
}

// Kubernetes keeps 4 kB of a termination message.
nlohmann::ordered_json without_lists(nlohmann::ordered_json json) {
  for (nlohmann::ordered_json& part : json) {
    for (auto each = part.begin(); part.is_object() && each != part.end();)
      each = each->is_array() ? part.erase(each) : std::next(each);
  }
  return json;
}

double seconds_in(Millis time) {
  return std::chrono::duration<double>(time).count();
}

int percent_of(const Progress::View& view) {
  return view.total == 0 ? 0 : static_cast<int>(100 * view.done / view.total);
}

std::string progress_text(const Progress::View& view) {
  if (view.checkpoint)
    return fmt::format("{}: the last checkpoint is {:.1f} s old{}{}", view.phase, seconds_in(*view.lag),
                       view.problem.empty() ? "" : "; ", printable(view.problem));
  if (view.lag) return fmt::format("{}: {:.1f} s behind the source", view.phase, seconds_in(*view.lag));
  const std::string total = view.unit == Progress::Unit::kBytes ? " of " + size_text(view.total) : "";
  const std::string left = view.left ? fmt::format(", about {:.0f} s left", seconds_in(*view.left)) : "";
  return fmt::format("{}: {} %{}{}", view.phase, percent_of(view), total, left);
}

nlohmann::ordered_json progress_json(const Progress::View& view) {
  nlohmann::ordered_json out = {{"phase", view.phase}};
  if (view.checkpoint) out["checkpoint"] = transfer::time_text(*view.checkpoint);
  if (!view.problem.empty()) out["problem"] = view.problem;
  if (view.lag) out["lagSeconds"] = seconds_in(*view.lag);
  if (!view.lag) out["percent"] = percent_of(view);
  if (view.left && !view.lag) out["secondsLeft"] = seconds_in(*view.left);
  return out;
}

}  // namespace

std::string size_text(uint64_t bytes) {
  const auto amount = static_cast<double>(bytes);
  if (amount < 1e6) return fmt::format("{:.1f} kB", amount / 1e3);
  return amount < 1e9 ? fmt::format("{:.1f} MB", amount / 1e6) : fmt::format("{:.1f} GB", amount / 1e9);
}

TransferScreen::TransferScreen(bool as_json, std::string result_file)
    : as_json_(as_json),
      is_terminal_(!as_json && ::isatty(STDERR_FILENO) == 1),
      result_file_(std::move(result_file)),
      thread_(std::bind_front(&TransferScreen::show_progress, this)) {}

void TransferScreen::show_progress(const std::stop_token& stop) {
  const Millis period(is_terminal_ ? 0 : as_json_ ? 1000 : 5000);
  std::string_view phase;
  for (Instant next{}; transfer::pause_for(stop, Millis(100));) {
    const Progress::View view = progress_.view();
    if (view.phase.empty() || (view.phase == phase && monotonic_now() < next)) continue;
    phase = view.phase;
    next = monotonic_now() + period;
    if (as_json_) put(stdout, line_of(progress_json(view)));
    if (!as_json_)
      put(stderr, is_terminal_ ? std::string(kEraseLine) + progress_text(view) : progress_text(view) + "\n");
  }
}

void TransferScreen::say(const std::string& line) {
  if (as_json_) return put(stdout, line_of({{"note", line}}));
  put(stderr, fmt::format("{}{}\n", is_terminal_ ? kEraseLine : "", printable(line)));
}

void TransferScreen::stop_progress(const nlohmann::ordered_json& result) {
  thread_ = {};
  if (is_terminal_) put(stderr, std::string(kEraseLine));
  if (!result_file_.empty() && !(std::ofstream(result_file_) << line_of(without_lists(result)) << std::flush))
    say(result_file_ + ": cannot be written");
  if (as_json_) put(stdout, line_of(result));
}

int TransferScreen::end(const TransferResult& result) {
  stop_progress({{"result", result.json}});
  for (const std::string& line : result.lines) {
    if (!as_json_) put(stdout, printable(line) + "\n");
  }
  return result.is_good ? 0 : kFailed;
}

int TransferScreen::end(const std::string& error, int exit_status) {
  stop_progress({{"error", error}});
  return complain(error, exit_status);
}

}  // namespace guccho::ops::app
