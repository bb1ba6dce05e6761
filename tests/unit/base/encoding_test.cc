// Text files, and the escapes for bytes that are not UTF-8.
#include "node/base/encoding.h"

#include <gtest/gtest.h>

namespace guccho::encoding_test {
namespace {

using std::string_view_literals::operator""sv;

std::string outcome(const Result<std::string>& text) {
  return text ? *text : "error: " + text.error().text;
}

TEST(TextOfFile, RemovesOnlyTheByteOrderMark) {
  EXPECT_EQ(outcome(text_of_file("\xEF\xBB\xBFhz 20\r\n")), "hz 20\r\n");
  EXPECT_EQ(outcome(text_of_file("\xEF\xBB\xBF")), "");
  for (const std::string_view text : {"", "f\xFCr\n", "\xFFx\xFF\xFE", "x\xEF\xBB\xBF", "x\ry\n", "\xEF\xBB"}) {
    EXPECT_EQ(outcome(text_of_file(text)), text);
  }
}

TEST(TextOfFile, EndsLinesAtCarriageReturnsIfThereIsNoLineFeed) {
  EXPECT_EQ(outcome(text_of_file("# note\rhz 20\r")), "# note\nhz 20\n");
}

TEST(TextOfFile, RefusesUtf16WithOrWithoutItsMark) {
  const std::string why = ": the file is in UTF-16 or has a zero byte: save it as UTF-8";
  for (const std::string_view bytes :
       {"\xFF\xFEx\0"sv, "\xFE\xFF\0x"sv, "x\0"sv, "\0x"sv, "\xFF\xFE\x3F\x04"sv, "\xFE\xFF\x04\x3F"sv}) {
    EXPECT_EQ(outcome(text_of_file(bytes)), "error: line 1" + why);
    EXPECT_EQ(outcome(utf8_of(bytes)), "error: line 1" + why);
  }
  // A Cyrillic password has its only zero byte after the line feed.
  EXPECT_EQ(outcome(text_of_file("\x3F\x04\x30\x04\n\0"sv)), "error: line 2" + why);
}

TEST(Utf8Of, NamesTheLineOfAnInvalidByte) {
  EXPECT_EQ(outcome(utf8_of("\xEF\xBB\xBFé€😀\r\n")), "é€😀\r\n");
  EXPECT_EQ(outcome(utf8_of("é\nf\xFCr")), "error: line 2: byte 0xfc is no UTF-8: save the file in UTF-8");
}

TEST(Escapes, InvalidSequencesAreEscapedByteByByte) {
  EXPECT_EQ(escape_invalid_utf8("é\n😀"), "é\n😀");
  EXPECT_EQ(escape_invalid_utf8("\xC0\x80"), R"(\xc0\x80)");                  // overlong
  EXPECT_EQ(escape_invalid_utf8("\xED\xA0\x80"), R"(\xed\xa0\x80)");          // a surrogate
  EXPECT_EQ(escape_invalid_utf8("\xF4\x90\x80\x80"), R"(\xf4\x90\x80\x80)");  // above U+10FFFF
  EXPECT_EQ(escape_invalid_utf8("€"sv.substr(0, 2)), R"(\xe2\x82)");
}

TEST(Escapes, ControlCharactersAndLineSeparators) {
  const std::string_view text = "\0\x1B\x7F\u0085\u2028\u2029\xFFé \"\\"sv;
  EXPECT_EQ(printable(text), R"(\x00\x1b\x7f\xc2\x85\xe2\x80\xa8\xe2\x80\xa9\xffé "\)");
  EXPECT_EQ(escape_for_json(text), R"(\u0000\u001b\u007f\u0085\u2028\u2029\u00ffé \"\\)");
}

TEST(CutAtCharacter, LeavesNoPartOfACharacter) {
  for (size_t size = 1; size < 5; ++size) EXPECT_EQ(cut_at_character("x😀y", size), "x");
  EXPECT_EQ(cut_at_character("x😀y", 5), "x😀");
  EXPECT_EQ(cut_at_character("\x80\x80\x80", 2), "\x80\x80");
}

}  // namespace
}  // namespace guccho::encoding_test
