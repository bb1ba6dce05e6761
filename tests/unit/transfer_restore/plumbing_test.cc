// The URIs, the XML and the child processes that transfers get from libraries.
#include <gtest/gtest.h>
#include <sys/wait.h>

#include "operator/transfer/client/server.h"
#include "operator/transfer/store/child.h"
#include "operator/transfer/store/s3_replies.h"

namespace guccho::transfer {
namespace {

TEST(ServerUri, NamesAHostAndAPort) {
  EXPECT_EQ(parse_server("my_host")->address, (Address{"my_host", 6379}));
  EXPECT_EQ(parse_server("redis://host:7/0")->address, (Address{"host", 7}));
  EXPECT_EQ(parse_server("valkeys://[::1]:65535/")->address, (Address{"::1", 65535}));
  EXPECT_EQ(parse_server("redis://[10.0.0.1]:7")->address, (Address{"10.0.0.1", 7}));
  EXPECT_EQ(parse_server("[fe80::1%eth0]")->address, (Address{"fe80::1%eth0", 6379}));
}

TEST(ServerUri, APasswordMayHoldAnyByte) {
  EXPECT_EQ(parse_server("redis://:a@b/c?d#e f:50%@host")->password, "a@b/c?d#e f:50%");
  EXPECT_EQ(parse_server("redis://%0a%00%40+@host")->password, std::string("\n\0@+", 4));
  EXPECT_EQ(parse_server("redis://a%3Ab:@host")->user, "a:b");
}

TEST(ServerUri, ABadOneIsRefusedWithoutItsPassword) {
  for (const char* rest :
       {"", ":7", "/0", "host:", "host:0", "host:65536", "host:x", "host/1", "host#x", "a b", "[::1"}) {
    const Result<Server> server = parse_server(std::string("redis://:secret@") + rest);
    ASSERT_FALSE(server) << rest;
    EXPECT_FALSE(server.error().text.contains("secret"));
  }
}

TEST(S3Listing, IsReadOnlyIfItIsWhole) {
  const std::string_view text =
      " <?xml version='1.0'?><ListBucketResult><Contents><Key>p/a &amp; &#252;</Key><Size>12</Size></Contents>"
      "</ListBucketResult>";
  EXPECT_EQ(parse_listing(text, "p/", {}).value().files.at(0).name, "p/a & \u00fc");
  for (size_t size = 0; size < text.size(); ++size) EXPECT_FALSE(parse_listing(text.substr(0, size), "p/", {})) << size;
}

Status run_shell(const char* script) {
  Child child;
  const Descriptor input = memory_file("input");
  const Status started = child.start({"sh", "-c", script}, input.get(), -1, "secret");
  return started ? child.wait() : started;
}

TEST(ChildProcess, ItsErrorTellsHowItEnded) {
  EXPECT_TRUE(run_shell("exit 0"));
  EXPECT_EQ(run_shell("exit 3").error().text, "sh ended with status 3");
  EXPECT_EQ(run_shell("kill -9 $$").error().text, "sh was ended by signal 9");
  EXPECT_EQ(run_shell("cat - /dev/fd/3; exit 1").error().text, "inputsecret");
  EXPECT_TRUE(Child().start({"guccho-absent"}, 0, -1).error().text.contains("not on the PATH"));
}

TEST(ChildProcess, EndsWithItsOwnerAndLeavesNoZombie) {
  const Descriptor input = memory_file("");
  ASSERT_TRUE(Child().start({"sleep", "60"}, input.get(), -1));
  EXPECT_EQ(::waitpid(-1, nullptr, WNOHANG), -1);
}

}  // namespace
}  // namespace guccho::transfer
