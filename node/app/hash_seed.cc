// Each value is the first 64 bits of a SHA-256.
#include "node/app/hash_seed.h"

#include "node/acl/password.h"

namespace guccho::app {
namespace {

constexpr size_t kSeedDigits = 16;
constexpr int kHexadecimal = 16;

std::string first_digits(const std::string& text) {
  return acl::hash_password(text).substr(0, kSeedDigits);
}

}  // namespace

uint64_t seed_number(const std::string& hash_seed) {
  return hash_seed.empty() ? 0 : std::stoull(first_digits("seed " + hash_seed), nullptr, kHexadecimal);
}

std::string seed_digest(const std::string& hash_seed) {
  return hash_seed.empty() ? "" : first_digits("digest " + hash_seed);
}

}  // namespace guccho::app
