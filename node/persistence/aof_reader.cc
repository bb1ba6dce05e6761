// Commands, "#" lines, and where a file is torn. The parser of clients is too lenient for this: it takes any line for a
// command, and does not look at the end of an argument.
#include "node/persistence/aof_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "node/commands/log_notes.h"
#include "node/persistence/aof_checksum.h"
#include "node/resp/buffer.h"

namespace guccho::persistence {
namespace {

constexpr size_t kReadBytes = 128 * 1024;
// The reader asks for memory before it reads an argument of this size, and takes the value of a SET in pieces.
constexpr size_t kLongArgument = size_t{1} << 20;
constexpr size_t kLongestLine = 1024;  // that redis-server reads

enum class Parsed : uint8_t { kWhole, kShort, kBad };

Parsed take_line_end(std::string_view& in) {
  if (!in.starts_with("\r\n")) return in.empty() || in == "\r" ? Parsed::kShort : Parsed::kBad;
  in.remove_prefix(2);
  return Parsed::kWhole;
}

// "*3\r\n" or "$5\r\n".
Parsed take_length(std::string_view& in, char kind, uint64_t& length) {
  if (in.empty()) return Parsed::kShort;
  if (in[0] != kind) return Parsed::kBad;
  size_t at = 1;
  for (length = 0; at < in.size() && in[at] >= '0' && in[at] <= '9'; ++at) {
    length = length * 10 + static_cast<uint64_t>(in[at] - '0');
    if (length > UINT32_MAX) return Parsed::kBad;
  }
  if (at == 1 && in.size() > 1) return Parsed::kBad;
  in.remove_prefix(at);
  return take_line_end(in);
}

// The argument inside which the input ended.
struct OpenArgument {
  uint64_t length = 0;
  uint64_t followers = 0;  // arguments behind it
};

Parsed take_arguments(std::string_view& in, uint64_t count, std::vector<std::string_view>& args, OpenArgument& open) {
  for (args.clear(); args.size() < count;) {
    uint64_t length = 0;
    if (const Parsed p = take_length(in, '$', length); p != Parsed::kWhole) return p;
    if (in.size() < length) {
      open = {length, count - args.size() - 1};
      return Parsed::kShort;
    }
    args.push_back(in.substr(0, length));
    in.remove_prefix(length);
    if (const Parsed p = take_line_end(in); p != Parsed::kWhole) return p;
  }
  return Parsed::kWhole;
}

// When it is not whole, `in` begins where the parser stopped.
Parsed take_command(std::string_view& in, std::vector<std::string_view>& args, OpenArgument& open) {
  uint64_t count = 0;
  open = {};
  if (const Parsed p = take_length(in, '*', count); p != Parsed::kWhole) return p;
  return count == 0 ? Parsed::kBad : take_arguments(in, count, args, open);
}

bool is_word(std::string_view word, std::string_view lower) {
  return std::ranges::equal(word, lower, [](char a, char b) { return (a | 0x20) == b; });
}

// A power cut may leave a file with its new size and without its new bytes. A command never ends in a zero.
Result<uint64_t> size_without_zeros(const files::Readable& file, uint64_t begin) {
  std::string chunk;
  for (uint64_t end = file.size; end > begin; end -= chunk.size()) {
    chunk.resize(std::min<uint64_t>(end - begin, 4096));
    const auto read = files::read_at(file.descriptor.get(), end - chunk.size(), chunk.data(), chunk.size());
    if (!read || *read != chunk.size()) return fail(read ? "the file shrinks" : read.error().text);
    if (const size_t last = chunk.find_last_not_of('\0'); last != std::string::npos)
      return end - chunk.size() + last + 1;
  }
  return begin;
}

class Replay {
 public:
  Replay(int fd, uint64_t begin, uint64_t end, dataset::LoadTarget& target, const dataset::OnProgress& progress)
      : fd_(fd), end_(end), target_(target), progress_(progress), position_(begin) {
    result_.whole_size = begin;
  }

  void skip(int64_t command_bytes) { skipped_ = command_bytes; }
  void on_wrong_checksum(WrongChecksum wanted) { stops_at_wrong_checksum_ = wanted == WrongChecksum::kStops; }

  Result<Replayed> run() {
    while (position_ + input_.size() < end_) {
      Status s = read_more();
      if (s) s = take_all();
      if (s && has_stopped()) return result_;
      if (s && open_.length >= kLongArgument) s = take_long_set();
      if (s) s = target_.pace();
      if (!s) return fail(s.error().text);
    }
    if (swallows_commands()) return bad("a length reaches beyond the end of the file, over other commands");
    return result_;
  }

 private:
  std::unexpected<Error> bad(std::string_view why) const { return fail(fmt::format("offset {}: {}", position_, why)); }

  bool has_stopped() const { return stops_at_wrong_checksum_ && !result_.wrong_checksum.empty(); }

  Status read_exactly(uint64_t at, char* into, size_t size) const {
    for (size_t done = 0; done < size;) {
      const Result<size_t> read = files::read_at(fd_, at + done, into + done, std::min(size - done, kLongArgument));
      if (read.value_or(0) == 0) return fail(read ? "the file shrinks" : read.error().text);
      done += *read;
    }
    return {};
  }

  // A long argument is read at once. A command of many arguments is parsed again after each read, so its reads grow.
  Status read_more() {
    const uint64_t at = position_ + input_.size();
    const uint64_t missing = open_.length == 0 ? 0 : open_at_ + open_.length - at;
    const size_t size =
        std::min(end_ - at, missing + std::max(kReadBytes, args_.size() > 1024 ? input_.size() / 4 : 0));
    if (size >= kLongArgument) {
      if (Status s = target_.make_room(size + input_.size()); !s) return bad(s.error().text);
    }
    if (Status s = read_exactly(at, input_.reserve(size), size); !s) return s;
    input_.commit(size);
    return progress_(size);
  }

  // Passes a whole `SET key value [KEEPTTL | PXAT time]` on as commands that write the value piece by piece. Leaves any
  // other command as it is.
  Status take_long_set() {
    const uint64_t value_end = open_at_ + open_.length;
    if (in_transaction_ || args_.size() != 2 || !is_word(args_[0], "set") || value_end >= end_) return {};
    std::string tail(std::min<uint64_t>(end_ - value_end, kLongestLine), '\0');
    if (Status s = read_exactly(value_end, tail.data(), tail.size()); !s) return s;
    std::string_view rest = tail;
    std::vector<std::string_view> options;
    OpenArgument unused;
    if (take_line_end(rest) != Parsed::kWhole ||
        take_arguments(rest, open_.followers, options, unused) != Parsed::kWhole) {
      return {};
    }
    const bool keeps_expiry = options.size() == 1 && is_word(options[0], "keepttl");
    const bool expires = options.size() == 2 && is_word(options[0], "pxat");
    if (!options.empty() && !keeps_expiry && !expires) return {};

    const std::string_view empty[] = {"SET", args_[1], "", "KEEPTTL"};
    checksum_.add(input_.view().substr(0, open_at_ - position_));
    if (command_bytes_ >= skipped_) {
      target_.command(position_, std::span(empty).first(keeps_expiry ? 4 : 3));
      if (Status s = write_value_in_pieces(args_[1]); !s) return s;
      if (expires) target_.command(position_, std::array{std::string_view("PEXPIREAT"), args_[1], options[1]});
    }
    checksum_.add(std::string_view(tail).substr(0, tail.size() - rest.size()));
    has_write_ = true;
    const uint64_t size = value_end + tail.size() - rest.size() - position_;
    const uint64_t unread = size - input_.size();
    input_.clear();
    open_ = {};
    result_.end_mark.reset();
    passed(size, false);
    return progress_(unread);
  }

  // The last piece comes first, which gives the string its size with one allocation.
  Status write_value_in_pieces(std::string_view key) {
    if (Status s = target_.pace(); !s) return s;
    if (Status s = target_.make_room(open_.length); !s) return bad(s.error().text);
    std::string piece(kReadBytes + key.size(), '\0');
    const auto write = [&](uint64_t offset, size_t size) {
      if (Status s = read_exactly(open_at_ + offset, piece.data(), size); !s) return s;
      const std::string number = std::to_string(offset);
      target_.command(position_, std::array<std::string_view, 4>{"SETRANGE", key, number, {piece.data(), size}});
      return target_.pace();
    };
    Status written = write(open_.length - 1, 1);
    for (uint64_t offset = 0; written && offset < open_.length; offset += piece.size()) {
      const size_t size = std::min<uint64_t>(piece.size(), open_.length - offset);
      written = write(offset, size);
      checksum_.add({piece.data(), size});
    }
    return written;
  }

  void passed(uint64_t size, bool is_note) {
    if (!is_note) command_bytes_ += static_cast<int64_t>(size);
    position_ += size;
    if (in_transaction_) return;
    result_.whole_size = position_;
    result_.command_bytes = command_bytes_;
    if (std::exchange(has_write_, false)) result_.bytes_to_last_write = command_bytes_;
  }

  Status take_all() {
    while (!input_.empty() && !has_stopped()) {
      std::string_view rest = input_.view();
      const bool is_note = rest[0] == '#';
      const Parsed parsed = is_note ? take_note(rest) : take_command(rest, args_, open_);
      if (parsed == Parsed::kBad) return bad("these bytes are no command");
      const size_t size = input_.size() - rest.size();
      if (parsed == Parsed::kShort) {
        open_at_ = position_ + size;
        break;
      }
      if (Status s = size >= kLongArgument ? target_.make_room(size) : Status(); !s) return bad(s.error().text);
      if (Status s = is_note ? Status() : pass_command(); !s) return s;
      if (!is_note) checksum_.add(input_.view().substr(0, size));
      input_.consume(size);
      passed(size, is_note);
      if (size >= kLongArgument) shrink_input();
    }
    return {};
  }

  void shrink_input() {
    resp::Buffer rest;
    rest.append(input_.view());
    input_.swap(rest);
    args_ = std::vector<std::string_view>();
  }

  Parsed take_note(std::string_view& in) {
    const size_t end = in.substr(0, kLongestLine).find("\r\n");
    if (end == std::string_view::npos) return in.size() < kLongestLine ? Parsed::kShort : Parsed::kBad;
    if (in.starts_with(kEndLine)) result_.end_mark = parse_count(in.substr(0, end).substr(kEndLine.size()));
    if (in.starts_with(kSumLine)) check_sum(in.substr(0, end));
    in.remove_prefix(end + 2);
    return Parsed::kWhole;
  }

  void check_sum(std::string_view line) {
    if (!result_.wrong_checksum.empty()) return;
    if (checksum_.matches(line)) {
      checked_up_to_ = position_ + line.size() + 2;
      return;
    }
    result_.wrong_checksum = fmt::format(
        "offset {}: the commands from there up to offset {} do not match their checksum", checked_up_to_, position_);
  }

  Status pass_command() {
    result_.end_mark.reset();
    if (is_word(args_[0], "select")) {
      const bool was_in_0 = std::exchange(in_database_0_, args_.back() == "0");
      result_.selects |= !in_transaction_ || (was_in_0 && in_database_0_);
    }
    if (is_word(args_[0], "multi") && std::exchange(in_transaction_, true)) return bad("MULTI inside MULTI");
    if (is_word(args_[0], "exec") && !std::exchange(in_transaction_, false)) return bad("EXEC without MULTI");
    if (!commands::is_log_note(args_)) {
      has_write_ = true;
    } else if (const auto record = timelines::parse_epoch_record(args_.back())) {
      result_.last_epoch_record = record;
    }
    if (command_bytes_ >= skipped_) target_.command(position_, args_);
    return {};
  }

  // A damaged length looks like a torn end, and to cut there would lose all that follows. The sign of it is that the
  // unfinished argument ends with a whole command or our last line.
  bool swallows_commands() {
    std::string_view rest = input_.view();
    if (take_command(rest, args_, open_) != Parsed::kShort) return false;
    if (rest.contains(fmt::format("\r\n{}", kEndLine))) return true;
    rest.remove_suffix(last_sum_line(rest).value_or(LastSumLine()).size);
    const size_t last = rest.rfind("\r\n*");
    if (last == std::string_view::npos) return false;
    rest.remove_prefix(last + 2);
    return take_command(rest, args_, open_) == Parsed::kWhole && rest.empty();
  }

  const int fd_;
  const uint64_t end_;
  dataset::LoadTarget& target_;
  const dataset::OnProgress& progress_;
  resp::Buffer input_;
  uint64_t position_;  // of input_ in the file
  std::vector<std::string_view> args_;
  OpenArgument open_;
  uint64_t open_at_ = 0;  // where its bytes begin in the file
  bool in_transaction_ = false;
  bool in_database_0_ = true;
  bool has_write_ = false;  // in the command or transaction that is being read
  int64_t skipped_ = 0;
  int64_t command_bytes_ = 0;
  AofChecksum checksum_;
  uint64_t checked_up_to_ = position_;
  bool stops_at_wrong_checksum_ = false;
  Replayed result_;
};

Result<Replayed> replay_file(const files::Readable& file, uint64_t begin, int64_t skipped, dataset::LoadTarget& target,
                             const dataset::OnProgress& progress, WrongChecksum wrong_checksum) {
  const Result<uint64_t> end = size_without_zeros(file, begin);
  if (!end) return fail(end.error().text);
  Replay replay(file.descriptor.get(), begin, *end, target, progress);
  replay.skip(skipped);
  replay.on_wrong_checksum(wrong_checksum);
  Result<Replayed> replayed = replay.run();
  if (Status applied = target.finish_file(); !applied) return fail(applied.error().text);
  return replayed;
}

}  // namespace

std::optional<Mark> read_mark_line(const files::Readable& file) {
  std::string head(kLongestLine, '\0');
  head.resize(files::read_at(file.descriptor.get(), 0, head.data(), head.size()).value_or(0));
  const size_t end = head.find("\r\n");
  if (!head.starts_with(kMarkLine) || end == std::string::npos) return std::nullopt;
  return parse_mark(std::string_view(head).substr(0, end));
}

int64_t estimate_end(const files::Readable& file, const Mark& mark) {
  std::string end(std::min<uint64_t>(file.size, 64), '\0');
  end.resize(files::read_at(file.descriptor.get(), file.size - end.size(), end.data(), end.size()).value_or(0));
  if (const size_t line = end.rfind(kEndLine); line != std::string::npos && end.ends_with("\r\n")) {
    const std::string_view number = std::string_view(end).substr(line + kEndLine.size());
    if (const std::optional<int64_t> offset = parse_count(number.substr(0, number.size() - 2))) return *offset;
  }
  const uint64_t mark_line = kMarkLine.size() + print_mark(mark).size() + 2;
  const int64_t bound = mark.offset + static_cast<int64_t>(file.size - std::min(file.size, mark_line));
  const std::optional<LastSumLine> line = last_sum_line(end);
  return line && line->offset >= mark.offset && line->offset <= bound ? line->offset : bound;
}

Result<Replayed> replay(const files::Readable& file, uint64_t begin, dataset::LoadTarget& target,
                        const dataset::OnProgress& progress, WrongChecksum wrong_checksum) {
  return replay_file(file, begin, 0, target, progress, wrong_checksum);
}

Result<Replayed> replay_from(const files::Readable& file, int64_t skipped, dataset::LoadTarget& target) {
  return replay_file(file, 0, skipped, target, [](size_t) { return Status(); }, WrongChecksum::kIsPassed);
}

Result<int64_t> count_command_bytes(const files::Readable& file) {
  struct Nobody final : dataset::LoadTarget {
    Status select(uint64_t) override { return {}; }
    void record(uint64_t, rdb::Record&&, size_t) override {}
    Status library(std::string_view) override { return {}; }
    void command(uint64_t, std::span<const std::string_view>) override {}
    Status pace() override { return {}; }
    Status finish_file() override { return {}; }
  } nobody;
  const Result<Replayed> replayed = replay_from(file, 0, nobody);
  if (!replayed) return fail(replayed.error().text);
  return replayed->command_bytes;
}

}  // namespace guccho::persistence
