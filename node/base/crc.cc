// Table-driven CRCs, eight bytes a step ("slicing-by-8"); tables are computed at compile time.
#include "node/base/crc.h"

#include <array>
#include <bit>
#include <cstring>
#include <utility>

#include "node/base/byte_kernels.h"

namespace guccho {
namespace {

using Crc16Tables = std::array<std::array<uint16_t, 256>, 8>;
using Crc64Tables = std::array<std::array<uint64_t, 256>, 8>;

// tables[k][b] is the CRC of byte b followed by k zero bytes, so eight bytes fold with eight look-ups.
constexpr Crc16Tables make_crc16_tables() {
  Crc16Tables t{};
  for (unsigned b = 0; b < 256; ++b) {
    uint16_t crc = static_cast<uint16_t>(b << 8);
    for (int bit = 0; bit < 8; ++bit) {
      crc = static_cast<uint16_t>((crc & 0x8000) != 0 ? (crc << 1) ^ 0x1021 : crc << 1);
    }
    t[0][b] = crc;
  }
  for (size_t k = 1; k < 8; ++k) {
    for (size_t b = 0; b < 256; ++b) {
      const uint16_t prev = t[k - 1][b];
      t[k][b] = static_cast<uint16_t>((prev << 8) ^ t[0][prev >> 8]);
    }
  }
  return t;
}

constexpr Crc64Tables make_crc64_tables() {
  Crc64Tables t{};
  for (uint64_t b = 0; b < 256; ++b) {
    uint64_t crc = b;
    for (int bit = 0; bit < 8; ++bit) crc = (crc & 1) != 0 ? (crc >> 1) ^ kCrc64Polynomial : crc >> 1;
    t[0][b] = crc;
  }
  for (size_t k = 1; k < 8; ++k) {
    for (size_t b = 0; b < 256; ++b) t[k][b] = (t[k - 1][b] >> 8) ^ t[0][t[k - 1][b] & 0xff];
  }
  return t;
}

constexpr Crc16Tables kCrc16 = make_crc16_tables();
constexpr Crc64Tables kCrc64 = make_crc64_tables();

static_assert(std::endian::native == std::endian::little);

uint64_t word_at(const char* at) {
  uint64_t word = 0;
  std::memcpy(&word, at, sizeof word);
  return word;
}

uint16_t crc16_of_word(uint64_t word) {
  return kCrc16[7][word & 0xff] ^ kCrc16[6][(word >> 8) & 0xff] ^ kCrc16[5][(word >> 16) & 0xff] ^
         kCrc16[4][(word >> 24) & 0xff] ^ kCrc16[3][(word >> 32) & 0xff] ^ kCrc16[2][(word >> 40) & 0xff] ^
         kCrc16[1][(word >> 48) & 0xff] ^ kCrc16[0][word >> 56];
}

}  // namespace

// Zero bytes in front do not change this CRC. So the first word is padded, and no single bytes are left at the end.
uint16_t crc16(std::string_view bytes) {
  if (bytes.size() < 8) {
    uint64_t word = 0;
    for (const char byte : bytes) word = (word >> 8) | (uint64_t{static_cast<uint8_t>(byte)} << 56);
    return crc16_of_word(word);
  }
  const size_t head = (bytes.size() - 1) % 8 + 1;
  uint16_t crc = crc16_of_word(word_at(bytes.data()) << (64 - 8 * head));
  for (size_t at = head; at < bytes.size(); at += 8) crc = crc16_of_word(word_at(&bytes[at]) ^ std::byteswap(crc));
  return crc;
}

uint64_t crc64(uint64_t crc, std::string_view bytes) {
  ByteKernels::CrcBlock folded;
  if (bytes.size() >= 3 * folded.size() && byte_kernels().fold_for_crc64 != nullptr) {
    folded = byte_kernels().fold_for_crc64(std::exchange(crc, 0), bytes);
    bytes = {folded.data(), folded.size()};
  }
  const char* p = bytes.data();
  size_t n = bytes.size();
  for (; n >= 8; p += 8, n -= 8) {
    crc ^= word_at(p);
    crc = kCrc64[7][crc & 0xff] ^ kCrc64[6][(crc >> 8) & 0xff] ^ kCrc64[5][(crc >> 16) & 0xff] ^
          kCrc64[4][(crc >> 24) & 0xff] ^ kCrc64[3][(crc >> 32) & 0xff] ^ kCrc64[2][(crc >> 40) & 0xff] ^
          kCrc64[1][(crc >> 48) & 0xff] ^ kCrc64[0][crc >> 56];
  }
  for (; n > 0; ++p, --n) crc = kCrc64[0][(crc ^ static_cast<unsigned char>(*p)) & 0xff] ^ (crc >> 8);
  return crc;
}

}  // namespace guccho
