// Certificates are judged by OpenSSL's own verification.
#include "operator/settings/certificates.h"

#include <gtest/gtest.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <set>

namespace guccho::ops::kubernetes {
namespace {

const UnixMillis kNow{std::chrono::seconds(1'800'000'000)};

X509* read(const std::string& pem) {
  BIO* bio = BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()));
  X509* out = PEM_read_bio_X509(bio, nullptr, nullptr, nullptr);
  BIO_free(bio);
  return out;
}

// Whether a client that trusts `authority` accepts the certificate of a server, or the other way round, at this time.
bool verifies(const KeyPair& authority, const KeyPair& leaf, int purpose, UnixMillis at) {
  X509* ca = read(authority.certificate);
  X509* own = read(leaf.certificate);
  X509_STORE* store = X509_STORE_new();
  X509_STORE_add_cert(store, ca);
  X509_STORE_CTX* context = X509_STORE_CTX_new();
  X509_STORE_CTX_init(context, store, own, nullptr);
  X509_STORE_CTX_set_purpose(context, purpose);
  X509_STORE_CTX_set_time(context, 0, std::chrono::duration_cast<std::chrono::seconds>(at.time_since_epoch()).count());
  X509_VERIFY_PARAM_set1_host(X509_STORE_CTX_get0_param(context), "guccho-node", 0);
  const bool ok = X509_verify_cert(context) == 1;
  X509_STORE_CTX_free(context);
  X509_STORE_free(store);
  X509_free(own);
  X509_free(ca);
  return ok;
}

TEST(Certificates, AreGoodForBothSidesOfOneClusterOnly) {
  const auto authority = make_authority("shop", kNow);
  const auto other = make_authority("shop", kNow);
  ASSERT_TRUE(authority && other) << (authority ? "" : authority.error().text);
  const auto leaf = make_certificate(*authority, {.names = {"guccho-node"}}, kNow);
  ASSERT_TRUE(leaf) << leaf.error().text;
  for (const int purpose : {X509_PURPOSE_SSL_SERVER, X509_PURPOSE_SSL_CLIENT}) {
    EXPECT_TRUE(verifies(*authority, *leaf, purpose, kNow));
    EXPECT_FALSE(verifies(*other, *leaf, purpose, kNow));
  }
}

TEST(Certificates, EndWhenTheySay) {
  const auto authority = make_authority("shop", kNow);
  const auto leaf = make_certificate(*authority, {.names = {"guccho-node"}}, kNow);
  const auto end = end_of_certificate(leaf->certificate);
  ASSERT_TRUE(end);
  EXPECT_EQ(*end - kNow, std::chrono::days(kCertificateDays));
  EXPECT_TRUE(verifies(*authority, *leaf, X509_PURPOSE_SSL_SERVER, *end - std::chrono::hours(1)));
  EXPECT_FALSE(verifies(*authority, *leaf, X509_PURPOSE_SSL_SERVER, *end + std::chrono::hours(1)));
  EXPECT_FALSE(end_of_certificate("no certificate"));
  EXPECT_FALSE(make_certificate({"no", "certificate"}, {.names = {"guccho-node"}}, kNow));
}

TEST(Certificates, AnAuthorityAndItsRenewalAcceptEachOthers) {
  const auto old = make_authority(std::string(104, 'n'), kNow);
  ASSERT_TRUE(old);
  const UnixMillis later = kNow + std::chrono::days(kAuthorityDays - kRenewAuthorityWithDaysLeft);
  const auto renewed = renew_authority(*old, later);
  ASSERT_TRUE(renewed);
  EXPECT_EQ(*end_of_certificate(renewed->certificate) - later, std::chrono::days(kAuthorityDays));
  EXPECT_TRUE(
      verifies(*old, *make_certificate(*renewed, {.names = {"guccho-node"}}, later), X509_PURPOSE_SSL_CLIENT, later));
  EXPECT_TRUE(
      verifies(*renewed, *make_certificate(*old, {.names = {"guccho-node"}}, later), X509_PURPOSE_SSL_SERVER, later));
}

TEST(Passwords, AreLongAndDiffer) {
  std::set<std::string> seen;
  for (int i = 0; i < 100; ++i) {
    const auto password = make_password();
    ASSERT_TRUE(password);
    EXPECT_EQ(password->size(), 32u);
    EXPECT_EQ(password->find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"),
              std::string::npos);
    seen.insert(*password);
  }
  EXPECT_EQ(seen.size(), 100u);
}

}  // namespace
}  // namespace guccho::ops::kubernetes
