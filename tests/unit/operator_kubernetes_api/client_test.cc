// The client against a server that answers well, badly, late and not at all.
#include "operator/backend/kubernetes/api/client.h"

#include <atomic>
#include <filesystem>
#include <fstream>

#include "node/base/log.h"
#include "operator/backend/kubernetes/api/exchange.h"
#include "tests/unit/operator_kubernetes_api/scripted_server.h"

namespace guccho::ops::kube {
namespace {

using nlohmann::json;

const ObjectKey kShop{"shop", "web"};
const CallContext kLong{Millis(20'000), {}};

json pod(const std::string& name, const std::string& version = "7") {
  return {{"metadata", {{"namespace", "shop"}, {"name", name}, {"resourceVersion", version}}}};
}

TEST(Client, ReadsAnObject) {
  ScriptedServer server([](const Received&, Wire& wire) { wire.reply(200, pod("web")); });
  const auto found = server.client()->get(kStatefulSets, kShop, kLong);
  ASSERT_TRUE(found) << found.error().text;
  EXPECT_EQ(*found, pod("web"));
  const Received request = server.received().at(0);
  EXPECT_EQ(request.method, "GET");
  EXPECT_EQ(request.target, "/apis/apps/v1/namespaces/shop/statefulsets/web");
  EXPECT_EQ(request.headers.at("authorization"), "Bearer secret");
}

struct Refusal {
  int status;
  const char* reason;
  Failure read;
  Failure write;
};

class Refusals : public testing::TestWithParam<Refusal> {};

TEST_P(Refusals, HaveTheirKindAndTheServersWords) {
  const Refusal& refusal = GetParam();
  ScriptedServer server(
      [&](const Received&, Wire& wire) { wire.refuse(refusal.status, refusal.reason, "cannot do \"this\" in shop"); });
  const auto client = server.client();
  const auto read = client->get(kPods, kShop, kLong);
  ASSERT_FALSE(read);
  EXPECT_EQ(to_string(read.error().kind), to_string(refusal.read));
  EXPECT_EQ(read.error().text, "GET /api/v1/namespaces/shop/pods/web: cannot do \"this\" in shop (" +
                                   std::to_string(refusal.status) + ")");
  const auto write = client->create(kPods, pod("web"), kLong);
  ASSERT_FALSE(write);
  EXPECT_EQ(to_string(write.error().kind), to_string(refusal.write));
  EXPECT_EQ(server.received().size(), 2U) << "what was refused is not sent again";
}

INSTANTIATE_TEST_SUITE_P(Each, Refusals,
                         testing::Values(Refusal{400, "BadRequest", Failure::kInvalid, Failure::kInvalid},
                                         Refusal{401, "Unauthorized", Failure::kForbidden, Failure::kForbidden},
                                         Refusal{403, "Forbidden", Failure::kForbidden, Failure::kForbidden},
                                         Refusal{404, "NotFound", Failure::kNotFound, Failure::kNotFound},
                                         Refusal{409, "AlreadyExists", Failure::kExists, Failure::kExists},
                                         Refusal{409, "Conflict", Failure::kConflict, Failure::kConflict},
                                         Refusal{410, "Expired", Failure::kGone, Failure::kGone},
                                         Refusal{422, "Invalid", Failure::kInvalid, Failure::kInvalid},
                                         Refusal{429, "TooManyRequests", Failure::kUnavailable, Failure::kUnavailable},
                                         // The storage may have taken the write all the same.
                                         Refusal{500, "InternalError", Failure::kUnavailable, Failure::kUnanswered},
                                         Refusal{504, "Timeout", Failure::kUnavailable, Failure::kUnanswered},
                                         Refusal{503, "ServiceUnavailable", Failure::kUnavailable,
                                                 Failure::kUnavailable}),
                         [](const auto& each) { return std::to_string(each.param.status) + each.param.reason; });

TEST(Client, ComesBackWhenABusyServerSaysSo) {
  std::atomic<int> count = 0;
  ScriptedServer server([&](const Received&, Wire& wire) {
    const int number = ++count;
    if (number == 1) {
      wire.refuse(429, "TooManyRequests", "slow down", "Retry-After: 1\r\n");
    } else if (number == 2) {
      wire.refuse(503, "ServiceUnavailable", "starting", "Retry-After: 1\r\n");
    } else {
      wire.reply(201, pod("web"));
    }
  });
  const Instant begun = now();
  const auto made = server.client()->create(kPods, pod("web"), kLong);
  ASSERT_TRUE(made) << made.error().text;
  EXPECT_EQ(count, 3);
  EXPECT_GE(now() - begun, Millis(2'000));
}

TEST(Client, DoesNotWaitForABusyServerBeyondItsTimeout) {
  ScriptedServer server(
      [](const Received&, Wire& wire) { wire.refuse(429, "TooManyRequests", "slow down", "Retry-After: 3600\r\n"); });
  const Instant begun = now();
  const auto read = server.client()->get(kPods, kShop, kLong);
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().kind, Failure::kUnavailable);
  EXPECT_EQ(server.received().size(), 1U);
  EXPECT_LT(now() - begun, Millis(10'000));
}

TEST(Client, ReadsAgainAfterACut) {
  std::atomic<int> count = 0;
  ScriptedServer server([&](const Received&, Wire& wire) {
    const int number = ++count;
    if (number == 1) {
      wire.cut();
    } else if (number == 2) {  // in the middle of the body
      wire.send("HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n{\"metadata\":");
      wire.cut();
    } else {
      wire.reply(200, pod("web"));
    }
  });
  const auto found = server.client()->get(kPods, kShop, kLong);
  ASSERT_TRUE(found) << found.error().text;
  EXPECT_EQ(count, 3);
}

TEST(Client, GivesUpAReadThatIsAlwaysCut) {
  ScriptedServer server([&](const Received&, Wire& wire) { wire.cut(); });
  const auto found = server.client()->get(kPods, kShop, kLong);
  ASSERT_FALSE(found);
  EXPECT_EQ(found.error().kind, Failure::kUnavailable);
  EXPECT_EQ(server.received().size(), 3U);
}

// A client that keeps connections sends a request again when the server closed one meanwhile, and creates twice.
TEST(Client, SendsAWriteOnceAlsoWhenAKeptConnectionIsClosed) {
  ScriptedServer server([&](const Received& request, Wire& wire) {
    if (request.method == "GET") {
      wire.reply(200, pod("web"), "Connection: keep-alive\r\n");
    } else {
      wire.cut();
    }
  });
  const auto client = server.client();
  ASSERT_TRUE(client->get(kPods, kShop, kLong));
  const auto made = client->create(kPods, pod("web"), kLong);
  ASSERT_FALSE(made);
  EXPECT_EQ(made.error().kind, Failure::kUnanswered);
  const auto removed = client->remove(kPods, kShop, {}, kLong);
  ASSERT_FALSE(removed);
  EXPECT_EQ(removed.error().kind, Failure::kUnanswered);
  EXPECT_EQ(server.count("POST"), 1U);
  EXPECT_EQ(server.count("DELETE"), 1U);
}

TEST(Client, KnowsThatNobodyGotAWriteWhenNobodyListens) {
  std::string url;
  {
    ScriptedServer gone([](const Received&, Wire&) {});
    url = gone.url();
  }
  auto client = make_client({.server = url});
  ASSERT_TRUE(client);
  const auto made = (*client)->create(kPods, pod("web"), kLong);
  ASSERT_FALSE(made);
  EXPECT_EQ(made.error().kind, Failure::kUnavailable) << made.error().text;
}

TEST(Client, ReadsAfterACreateWithoutAnAnswer) {
  ScriptedServer server([&](const Received& request, Wire& wire) {
    if (request.method == "POST") {
      wire.cut();
    } else {
      wire.reply(200, pod("web", "12"));
    }
  });
  const auto made = server.client()->create_or_get(kPods, pod("web"), kLong);
  ASSERT_TRUE(made) << made.error().text;
  EXPECT_FALSE(made->created);
  EXPECT_EQ(made->object, pod("web", "12"));
  EXPECT_EQ(server.count("POST"), 1U);
}

TEST(Client, EndsAtItsTimeoutWhenTheServerIsSilent) {
  ScriptedServer server([](const Received&, Wire& wire) { wire.silent_for(Millis(30'000)); });
  const auto client = server.client();
  const Instant begun = now();
  const auto read = client->get(kPods, kShop, {Millis(300), {}});
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().kind, Failure::kUnavailable);
  const auto write = client->create(kPods, pod("web"), {Millis(300), {}});
  ASSERT_FALSE(write);
  EXPECT_EQ(write.error().kind, Failure::kUnanswered);
  EXPECT_GE(now() - begun, Millis(600));
  EXPECT_LT(now() - begun, Millis(15'000));
}

TEST(Client, EndsAtItsTimeoutWhenTheAnswerDripsWithoutEnd) {
  ScriptedServer server([](const Received&, Wire& wire) {
    wire.begin_stream();
    while (wire.chunk(" ") && !wire.silent_for(Millis(20))) {
    }
  });
  const Instant begun = now();
  const auto read = server.client()->get(kPods, kShop, {Millis(500), {}});
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().kind, Failure::kUnavailable);
  EXPECT_LT(now() - begun, Millis(15'000));
}

TEST(Client, EndsSoonAfterAStop) {
  std::stop_source stop;
  ScriptedServer server([&](const Received&, Wire& wire) {
    stop.request_stop();
    EXPECT_TRUE(wire.silent_for(Millis(30'000))) << "the client kept its connection";
  });
  const Instant begun = now();
  const auto write = server.client()->create(kPods, pod("web"), {Millis(60'000), stop.get_token()});
  ASSERT_FALSE(write);
  EXPECT_EQ(write.error().kind, Failure::kUnanswered);
  EXPECT_LT(now() - begun, Millis(15'000));
}

TEST(Client, RefusesWhatIsNoAnswerOfKubernetes) {
  for (const char* garbage : {"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n<html", "SSH-2.0-OpenSSH_9.2\r\n\r\n",
                              "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n",
                              "HTTP/1.1 302 Found\r\n"
                              "Location: http://127.0.0.1:1/\r\nContent-Length: 0\r\n\r\n"}) {
    ScriptedServer server([&](const Received&, Wire& wire) {
      wire.send(garbage);
      wire.cut();
    });
    const auto read = server.client()->get(kPods, kShop, kLong);
    ASSERT_FALSE(read) << garbage;
    EXPECT_EQ(read.error().kind, Failure::kUnavailable) << garbage;
  }
}

TEST(Client, ReadsItsTokenAgainWhenItIsRefused) {
  const std::filesystem::path file =
      std::filesystem::path(testing::TempDir()) / ("token-" + std::to_string(::getpid()));
  std::ofstream(file) << "old\n";
  ScriptedServer server([&](const Received& request, Wire& wire) {
    if (request.headers.at("authorization") == "Bearer new") {
      wire.reply(201, pod("web"));
      return;
    }
    std::ofstream(file) << "new\n";
    wire.refuse(401, "Unauthorized", "Unauthorized");
  });
  auto client = make_client({.server = server.url(), .token_file = file});
  ASSERT_TRUE(client);
  const auto made = (*client)->create(kPods, pod("web"), kLong);
  std::filesystem::remove(file);
  ASSERT_TRUE(made) << made.error().text;
  EXPECT_EQ(server.received().size(), 2U);
}

TEST(Client, LogsEachWarningOnce) {
  const std::filesystem::path file = std::filesystem::path(testing::TempDir()) / ("log-" + std::to_string(::getpid()));
  ScriptedServer server([](const Received&, Wire& wire) {
    wire.reply(201, pod("web"),
               "Warning: 299 - \"would violate \\\"restricted\\\": a, b\"\r\nWarning: 299 - \"unknown field\"\r\n");
  });
  const auto client = server.client();
  ASSERT_TRUE(log::configure(log::Level::kNotice, file));
  for (int i = 0; i < 2; ++i) EXPECT_TRUE(client->create(kPods, pod("web"), kLong));
  log::configure(log::Level::kNotice, "");
  std::ifstream lines(file);
  std::vector<std::string> logged;
  for (std::string line; std::getline(lines, line);) logged.push_back(line.substr(line.find("Kubernetes")));
  std::filesystem::remove(file);
  const std::string start = "Kubernetes warns of POST /api/v1/namespaces/shop/pods: ";
  EXPECT_EQ(logged, (std::vector{start + "would violate \"restricted\": a, b", start + "unknown field"}));
}

TEST(Client, ListsInPages) {
  ScriptedServer server([](const Received& request, Wire& wire) {
    const std::string next = request.query("continue");
    const json metadata = {{"resourceVersion", "90"}, {"continue", next.empty() ? "a/b=" : ""}};
    wire.reply(200, {{"metadata", metadata}, {"items", json::array({pod(next.empty() ? "first" : "second")})}});
  });
  const auto all = server.client()->list(kPods, "shop", "app in (a,b),x=y", kLong);
  ASSERT_TRUE(all) << all.error().text;
  ASSERT_EQ(all->items.size(), 2U);
  EXPECT_EQ(all->items[0]["kind"], "Pod");
  EXPECT_EQ(all->items[1]["apiVersion"], "v1");
  EXPECT_EQ(key_of(all->items[1]), (ObjectKey{"shop", "second"}));
  EXPECT_EQ(all->version, "90");
  const auto requests = server.received();
  ASSERT_EQ(requests.size(), 2U);
  EXPECT_EQ(requests[1].query("continue"), "a/b=");
  EXPECT_EQ(requests[1].query("labelSelector"), "app in (a,b),x=y");
  // A list of version 0 may be older than what we know already.
  for (const Received& each : requests) EXPECT_EQ(each.target.find("resourceVersion"), std::string::npos);
}

TEST(Client, ListsAgainWhenTheNextPageIsTooOld) {
  std::atomic<bool> expired = false;
  ScriptedServer server([&](const Received& request, Wire& wire) {
    const bool first = request.query("continue").empty();
    if (!first && !expired.exchange(true)) {
      wire.refuse(410, "Expired", "The provided continue parameter is too old");
      return;
    }
    const json metadata = {{"resourceVersion", "90"}, {"continue", first ? "more" : ""}};
    wire.reply(200, {{"metadata", metadata}, {"items", json::array({pod(first ? "first" : "second")})}});
  });
  const auto all = server.client()->list(kPods, "", "", kLong);
  ASSERT_TRUE(all) << all.error().text;
  EXPECT_EQ(all->items.size(), 2U);
  EXPECT_EQ(server.received().size(), 4U);
}

TEST(Client, AsksForSmallerPagesWhenOneIsTooLarge) {
  const std::string large(size_t{65} << 20, ' ');
  ScriptedServer server([&](const Received& request, Wire& wire) {
    if (request.query("limit") == "500") {
      wire.reply_text(200, large);
    } else {
      wire.reply(200, {{"metadata", {{"resourceVersion", "90"}}}, {"items", json::array({pod("web")})}});
    }
  });
  const auto all = server.client()->list(kPods, "", "", {Millis(60'000), {}});
  ASSERT_TRUE(all) << all.error().text;
  EXPECT_EQ(all->items.size(), 1U);
  EXPECT_EQ(server.received().back().query("limit"), "50");
}

TEST(Client, AppliesWithTheVersionThatWasRead) {
  ScriptedServer server([](const Received&, Wire& wire) { wire.reply(200, pod("web", "8")); });
  json wanted = pod("web", "7");
  const auto refused = server.client()->apply(kStatefulSets, wanted, kLong);
  ASSERT_FALSE(refused) << "it would be made again if it was removed";
  EXPECT_TRUE(server.received().empty());
  wanted["metadata"]["uid"] = "u-1";
  const auto applied = server.client()->apply(kStatefulSets, wanted, kLong);
  ASSERT_TRUE(applied) << applied.error().text;
  const Received request = server.received().at(0);
  EXPECT_EQ(request.method, "PATCH");
  EXPECT_EQ(request.headers.at("content-type"), "application/apply-patch+yaml");
  EXPECT_EQ(request.query("fieldManager"), "guccho-operator");
  EXPECT_EQ(request.query("force"), "true");
  wanted["apiVersion"] = "apps/v1";
  wanted["kind"] = "StatefulSet";
  EXPECT_EQ(request.body, wanted);
}

TEST(Client, RemovesOnlyWhatWasMeant) {
  ScriptedServer server([](const Received&, Wire& wire) { wire.reply(200, {{"kind", "Status"}}); });
  const Removal removal{.uid = "u-1", .version = "7", .propagation = "Orphan", .grace_seconds = 35};
  ASSERT_TRUE(server.client()->remove(kStatefulSets, kShop, removal, kLong));
  const Received request = server.received().at(0);
  EXPECT_EQ(request.method, "DELETE");
  EXPECT_EQ(request.body, json::parse(R"({"apiVersion": "v1", "kind": "DeleteOptions", "propagationPolicy": "Orphan",
      "gracePeriodSeconds": 35, "preconditions": {"uid": "u-1", "resourceVersion": "7"}})"));
}

TEST(Client, TellsPeopleInEvents) {
  ScriptedServer server([](const Received&, Wire& wire) { wire.reply(201, json::object()); });
  json about = pod("web");
  about["apiVersion"] = "guccho.io/v1";
  about["kind"] = "RedisCluster";
  about["metadata"]["uid"] = "u-1";
  const Event event{Event::Severity::kWarning, "Split", std::string(3000, 'x'), UnixMillis(Millis(1'700'000'000'123))};
  ASSERT_TRUE(server.client()->create_event(about, event, kLong));
  const Received request = server.received().at(0);
  EXPECT_EQ(request.target, "/api/v1/namespaces/shop/events");
  EXPECT_EQ(request.body["involvedObject"]["uid"], "u-1");
  EXPECT_EQ(request.body["involvedObject"]["kind"], "RedisCluster");
  EXPECT_EQ(request.body["lastTimestamp"], "2023-11-14T22:13:20Z");
  EXPECT_EQ(request.body["type"], "Warning");
  EXPECT_EQ(request.body["message"].get<std::string>().size(), 1024U);
}

TEST(Stream, PassesLinesOnHoweverTheyWereCut) {
  ScriptedServer server([](const Received&, Wire& wire) {
    wire.begin_stream();
    for (const char* piece : {"fir", "st\nsecond\nth", "ird", "\n"}) wire.chunk(piece);
    wire.end_stream();
  });
  std::vector<std::string> lines;
  const auto ended = server.client()->stream(
      {.path = "/watch"},
      [&](std::string_view line) {
        lines.emplace_back(line);
        return true;
      },
      kLong);
  EXPECT_TRUE(ended);
  EXPECT_EQ(lines, (std::vector<std::string>{"first", "second", "third"}));
}

TEST(Stream, SaysWhenItWasCut) {
  for (const bool in_a_line : {true, false}) {
    ScriptedServer server([&](const Received&, Wire& wire) {
      wire.begin_stream();
      wire.chunk(in_a_line ? "one\ntw" : "one\n");
      if (in_a_line) wire.end_stream();
      wire.cut();
    });
    int lines = 0;
    const auto ended =
        server.client()->stream({.path = "/watch"}, [&](std::string_view) { return ++lines > 0; }, kLong);
    EXPECT_FALSE(ended);
    EXPECT_EQ(lines, 1);
  }
}

// The server may be faster than we are: nothing is lost, and it has to wait.
TEST(Stream, HoldsAFastServerBack) {
  const std::string line(100'000, 'x');
  std::atomic<int> sent = 0;
  ScriptedServer server([&](const Received&, Wire& wire) {
    wire.begin_stream();
    for (; sent < 400 && wire.chunk(line + "\n"); ++sent) {
    }
    wire.end_stream();
  });
  int lines = 0;
  int sent_meanwhile = 0;
  const auto ended = server.client()->stream({.path = "/watch"},
                                             [&](std::string_view each) {
                                               if (++lines == 1) {
                                                 std::this_thread::sleep_for(Millis(500));
                                                 sent_meanwhile = sent;
                                               }
                                               return each == line;
                                             },
                                             {Millis(60'000), {}});
  EXPECT_TRUE(ended) << ended.error().text;
  EXPECT_EQ(lines, 400);
  EXPECT_LT(sent_meanwhile, 300);  // 1 MiB waits here, and some in the sockets
}

TEST(Stream, EndsWhenItIsTold) {
  std::stop_source stop;
  ScriptedServer server([](const Received&, Wire& wire) {
    wire.begin_stream();
    wire.chunk("one\n");
    wire.silent_for(Millis(30'000));
  });
  const auto client = server.client();
  const Instant begun = now();
  EXPECT_TRUE(client->stream({.path = "/watch"}, [](std::string_view) { return false; }, {Millis(60'000), {}}));
  const auto stopping = [&](std::string_view) { return stop.request_stop(); };
  EXPECT_TRUE(client->stream({.path = "/watch"}, stopping, {Millis(60'000), stop.get_token()}));
  const auto late = client->stream({.path = "/watch"}, [](std::string_view) { return true; }, {Millis(500), {}});
  EXPECT_FALSE(late) << "a server that does not end a watch may be dead";
  EXPECT_LT(now() - begun, Millis(20'000));
}

}  // namespace
}  // namespace guccho::ops::kube
