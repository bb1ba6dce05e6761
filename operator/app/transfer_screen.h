// The output of a transfer: progress while it runs, then one result. For people, or as JSON with one object a line.
#pragma once

#include <nlohmann/json.hpp>
#include <thread>

#include "operator/transfer/progress.h"

namespace guccho::ops::app {

struct TransferResult {
  std::vector<std::string> lines;
  nlohmann::ordered_json json;
  bool is_good = true;
};

class TransferScreen {
 public:
  TransferScreen(bool as_json, std::string result_file);

  transfer::Progress& progress() { return progress_; }
  // Returns the exit status.
  int end(const TransferResult& result);
  int end(const std::string& error, int exit_status);

 private:
  void show_progress(const std::stop_token& stop);
  void say(const std::string& line);
  void stop_progress(const nlohmann::ordered_json& result);

  const bool as_json_;
  const bool is_terminal_;
  const std::string result_file_;
  transfer::Progress progress_{[this](const std::string& line) { say(line); }};
  std::jthread thread_;
};

// "12.3 MB"
std::string size_text(uint64_t bytes);

}  // namespace guccho::ops::app
