// Reply encoding.
#include "node/resp/writer.h"

#include <array>
#include <cstring>

#include "node/base/decimal.h"
#include "node/base/real.h"

namespace guccho::resp {
namespace {

// The digits and the line end of each number below 100.
constexpr auto kShortLines = [] {
  std::array<std::array<char, 4>, 100> lines{};
  for (char n = 0; n < 100; ++n) {
    const auto ones = static_cast<char>('0' + n % 10);
    lines[static_cast<size_t>(n)] = n < 10 ? std::array{ones, '\r', '\n', '\0'}
                                           : std::array{static_cast<char>('0' + n / 10), ones, '\r', '\n'};
  }
  return lines;
}();

char* write_line_end(char* p) {
  std::memcpy(p, "\r\n", 2);
  return p + 2;
}

// "<type><number>\r\n" into p; returns its end. At most 23 bytes.
[[gnu::always_inline]] inline char* write_number_line(char* p, char type, int64_t value) {
  *p++ = type;
  if (static_cast<uint64_t>(value) >= kShortLines.size()) return write_line_end(write_decimal(p, value));
  std::memcpy(p, &kShortLines[static_cast<size_t>(value)], 4);
  return p + 3 + (value >= 10);
}

// Two moves of N bytes, which may overlap, copy N to 2N bytes.
template <size_t N>
void copy_both_ends(std::string_view bytes, char* to) {
  std::memcpy(to, bytes.data(), N);
  std::memcpy(to + bytes.size() - N, bytes.data() + bytes.size() - N, N);
}

// Most elements are so short that a call of memcpy would cost more than the copy.
[[gnu::always_inline]] inline void copy_element(std::string_view bytes, char* to) {
  if (bytes.size() > 16) {
    bytes.size() <= 32 ? copy_both_ends<16>(bytes, to) : void(std::memcpy(to, bytes.data(), bytes.size()));
  } else if (bytes.size() >= 4) {
    bytes.size() >= 8 ? copy_both_ends<8>(bytes, to) : copy_both_ends<4>(bytes, to);
  } else if (!bytes.empty()) {
    bytes.size() >= 2 ? copy_both_ends<2>(bytes, to) : copy_both_ends<1>(bytes, to);
  }
}

constexpr size_t kNumberLine = 24;

}  // namespace

void ReplyWriter::simple(std::string_view text) {
  out_->push_back('+');
  out_->append(text);
  out_->append("\r\n");
}

void ReplyWriter::error(std::string_view text) {
  // Line ends of an argument that the text quotes: cut at the end, blanks inside.
  text = text.substr(0, text.find_last_not_of("\r\n") + 1);
  char* p = out_->reserve(text.size() + 3);
  *p++ = '-';
  for (const char c : text) *p++ = (c == '\r' || c == '\n') ? ' ' : c;
  *p++ = '\r';
  *p++ = '\n';
  out_->commit(text.size() + 3);
}

void ReplyWriter::header(char type, size_t count) {
  char* p = out_->reserve(kNumberLine);
  out_->commit(static_cast<size_t>(write_number_line(p, type, static_cast<int64_t>(count)) - p));
}

void ReplyWriter::integer(int64_t value) {
  char* p = out_->reserve(kNumberLine);
  out_->commit(static_cast<size_t>(write_number_line(p, ':', value) - p));
}

void ReplyWriter::bulk(std::string_view bytes) {
  char* p = out_->reserve(kNumberLine + bytes.size() + 2);
  char* q = write_number_line(p, '$', static_cast<int64_t>(bytes.size()));
  copy_element(bytes, q);
  out_->commit(static_cast<size_t>(write_line_end(q + bytes.size()) - p));
}

void ReplyWriter::bulk_integer(int64_t value) {
  char digits[kDecimalRoom];
  bulk({digits, write_decimal(digits, value)});
}

void ReplyWriter::null() {
  raw(resp3() ? "_\r\n" : "$-1\r\n");
}
void ReplyWriter::null_array() {
  raw(resp3() ? "_\r\n" : "*-1\r\n");
}

void ReplyWriter::real(double value) {
  RealText scratch;
  const std::string_view digits = print_real(value, scratch);
  if (!resp3()) return bulk(digits);
  out_->push_back(',');
  out_->append(digits);
  out_->append("\r\n");
}

void ReplyWriter::boolean(bool value) {
  if (resp3()) return raw(value ? "#t\r\n" : "#f\r\n");
  integer(value ? 1 : 0);
}

void ReplyWriter::verbatim(std::string_view format, std::string_view text) {
  if (!resp3()) return bulk(text);
  header('=', text.size() + 4);
  out_->append(format.substr(0, 3));
  out_->push_back(':');
  out_->append(text);
  out_->append("\r\n");
}

void ReplyWriter::big_number(std::string_view digits) {
  if (!resp3()) return bulk(digits);
  out_->push_back('(');
  out_->append(digits);
  out_->append("\r\n");
}

void ReplyWriter::map(size_t pairs) {
  resp3() ? header('%', pairs) : header('*', pairs * 2);
}
void ReplyWriter::set(size_t count) {
  header(resp3() ? '~' : '*', count);
}
void ReplyWriter::push(size_t count) {
  header(resp3() ? '>' : '*', count);
}

void ReplyWriter::end_map(size_t mark, size_t pairs) {
  resp3() ? insert_header(mark, '%', pairs) : insert_header(mark, '*', pairs * 2);
}
void ReplyWriter::end_set(size_t mark, size_t count) {
  insert_header(mark, resp3() ? '~' : '*', count);
}

void ReplyWriter::insert_header(size_t mark, char type, size_t count) {
  char line[kNumberLine];
  const size_t n = static_cast<size_t>(write_number_line(line, type, static_cast<int64_t>(count)) - line);
  std::memcpy(out_->open_gap(mark, n), line, n);
}

void append_request(Buffer& out, std::span<const std::string_view> args) {
  ReplyWriter w(out, Version::kResp2);
  w.array(args.size());
  for (const std::string_view a : args) w.bulk(a);
}

size_t request_bytes(std::span<const std::string_view> args) {
  const auto head_bytes = [](size_t n) {
    size_t digits = 1;
    for (; n >= 10; n /= 10) ++digits;
    return 1 + digits + 2;
  };
  size_t sum = head_bytes(args.size());
  for (const std::string_view a : args) sum += head_bytes(a.size()) + a.size() + 2;
  return sum;
}

}  // namespace guccho::resp
