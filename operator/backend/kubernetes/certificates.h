// Certificates for the admin service of one cluster's nodes: an authority of its own, and one certificate each for the
// nodes and for the operator, so that neither a node of another cluster nor anybody else can answer or ask.
#pragma once

#include <string>

#include "node/base/result.h"
#include "node/base/time.h"

namespace guccho::ops::kubernetes {

struct KeyPair {
  std::string certificate;  // PEM
  std::string key;          // PEM, without a passphrase
};

inline constexpr int kAuthorityDays = 3650;
inline constexpr int kCertificateDays = 90;
// A certificate with less than this left is made anew.
inline constexpr int kRenewWithDaysLeft = 30;
// Longer than a certificate lives, so that none outlives the authority that a node still trusts.
inline constexpr int kRenewAuthorityWithDaysLeft = 365;

Result<KeyPair> make_authority(const std::string& cluster_name, UnixMillis now);
// With the same key and name, so that the old and the new one accept the same certificates until the old one ends.
// Nodes read a changed Secret minutes after the operator does.
Result<KeyPair> renew_authority(const KeyPair& authority, UnixMillis now);
// Signed by the authority; good for server and client. `name` becomes the common name and the DNS name.
Result<KeyPair> make_certificate(const KeyPair& authority, const std::string& name, UnixMillis now);
// These two tell an edited pair from a whole one, at any time: the key belongs to the certificate.
bool is_authority(const KeyPair& pair);
bool is_certified(const KeyPair& pair, const KeyPair& authority, const std::string& name);
// When it ends. An error for what is no certificate.
Result<UnixMillis> end_of_certificate(const std::string& certificate);

// 32 characters of letters and digits, from the system's source of randomness.
Result<std::string> make_password();

}  // namespace guccho::ops::kubernetes
