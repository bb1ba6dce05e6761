// Where the API server is, from files as Kubernetes and people write them.
#include "operator/backend/kubernetes/api/config.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "operator/backend/kubernetes/api/client.h"

namespace guccho::ops::kube {
namespace {

class Files : public testing::Test {
 protected:
  Files() : directory_(std::filesystem::path(testing::TempDir()) / ("kubeconfig-" + std::to_string(::getpid()))) {
    std::filesystem::create_directories(directory_);
  }
  ~Files() override { std::filesystem::remove_all(directory_); }

  std::string write(const std::string& name, const std::string& text) const {
    std::ofstream(directory_ / name) << text;
    return directory_ / name;
  }
  // A file with one context, whose cluster and user have these fields.
  std::string kubeconfig(const std::string& cluster, const std::string& user) const {
    return write("config", R"(
apiVersion: v1
kind: Config
current-context: main
contexts:
- {name: main, context: {cluster: c, user: u, namespace: shop}}
- {name: broken, context: {cluster: none, user: u}}
clusters: [{name: c, cluster: {)" +
                               cluster + R"(}}]
users: [{name: u, user: {)" + user +
                               "}}]\n");
  }
  std::string error(const std::string& cluster, const std::string& user) const {
    const std::string path = kubeconfig(cluster, user);
    const auto config = config_from_file(path);
    if (config) return "none";
    EXPECT_TRUE(config.error().text.starts_with(path)) << config.error().text;
    return config.error().text.substr(std::min(config.error().text.size(), path.size() + 2));
  }

  const std::filesystem::path directory_;
};

TEST_F(Files, OfAPod) {
  write("ca.crt", "CERTIFICATE\n");
  write("token", "t0ken\n");
  write("namespace", "shop");
  const auto config = config_in_pod("10.96.0.1", "443", directory_);
  ASSERT_TRUE(config) << config.error().text;
  EXPECT_EQ(config->server, "https://10.96.0.1:443");
  EXPECT_EQ(config->namespace_name, "shop");
  EXPECT_EQ(config->authorities, "CERTIFICATE\n");
  EXPECT_EQ(config->token_file, (directory_ / "token").string());
  EXPECT_EQ(config_in_pod("fd00::1", "443", directory_)->server, "https://kubernetes.default.svc:443");
  std::filesystem::remove((directory_ / "token").string());
  EXPECT_EQ(config_in_pod("10.96.0.1", "443", directory_).error().text,
            (directory_ / "token").string() + ": No such file or directory");
  EXPECT_FALSE(config_in_pod("", "", directory_));
}

TEST_F(Files, OfAPersonWithDataOrFiles) {
  write("key.pem", "KEY");
  const std::string path = kubeconfig("server: 'https://kube:6443', certificate-authority-data: Q0VSVElGSUNBVEUK",
                                      "client-certificate-data: Q0VS VA, client-key: key.pem, token: t0ken");
  const auto config = config_from_file(path);
  ASSERT_TRUE(config) << config.error().text;
  EXPECT_EQ(config->server, "https://kube:6443");
  EXPECT_EQ(config->authorities, "CERTIFICATE\n");
  EXPECT_EQ(config->certificate, "CERT");
  EXPECT_EQ(config->key, "KEY");
  EXPECT_EQ(config->token, "t0ken");
  EXPECT_EQ(config->namespace_name, "shop");
  EXPECT_EQ(config_from_file(path, "broken").error().text, path + ": clusters: there is none with the name 'none'");
  EXPECT_EQ(config_from_file(path, "other").error().text, path + ": contexts: there is none with the name 'other'");
}

TEST_F(Files, MayHaveAByteOrderMarkButAreNotUtf16) {
  write("key.pem", "\xEF\xBB\xBFKEY");
  const auto config = config_from_file(
      kubeconfig("server: 'https://kube:6443'", "client-certificate-data: Q0VSVA==, client-key: key.pem"));
  ASSERT_TRUE(config) << config.error().text;
  EXPECT_EQ(config->key, "KEY");
  const std::string path = write("config", std::string("\xFF\xFE{\0}\0", 6));
  EXPECT_EQ(config_from_file(path).error().text,
            path + ": line 1: the file is in UTF-16 or has a zero byte: save it as UTF-8");
}

TEST_F(Files, SayWhatIsWrong) {
  const std::string server = "server: 'https://kube:6443'";
  EXPECT_EQ(error("", ""), "clusters[c].cluster.server: is required");
  EXPECT_EQ(error("server: 3", ""), "clusters[c].cluster.server: must be a string");
  EXPECT_EQ(error(server + ", insecure-skip-tls-verify: true", ""),
            "clusters[c].cluster.insecure-skip-tls-verify: is not supported");
  EXPECT_EQ(error(server, "exec: {command: aws}"), "users[u].user.exec: is not supported");
  EXPECT_EQ(error(server, "client-certificate-data: Q0VSVA=="),
            "users[u].user: client-certificate and client-key must be given together");
  EXPECT_EQ(error(server + ", certificate-authority-data: '!'", ""),
            "clusters[c].cluster.certificate-authority-data: not base64");
  EXPECT_EQ(error(server + ", insecure-skip-tls-verify: false", ""), "none");
  EXPECT_FALSE(config_from_file(directory_));
  EXPECT_FALSE(config_from_file(write("other", "[1]")));
}

TEST(MakeClient, RefusesWhatCannotWork) {
  for (const char* server : {"", "kube:6443", "ftp://kube", "https://"}) {
    const auto client = make_client({.server = server});
    ASSERT_FALSE(client) << server;
    EXPECT_NE(client.error().text.find("not the address of an API server"), std::string::npos) << client.error().text;
  }
  const auto client = make_client({.server = "https://kube:6443", .authorities = "no certificate"});
  ASSERT_FALSE(client);
  EXPECT_TRUE(client.error().text.starts_with("the certificates for https://kube:6443: ")) << client.error().text;
}

}  // namespace
}  // namespace guccho::ops::kube
