// A copy of objects, kept through the faults of lists and watches.
#include "operator/backend/kubernetes/api/reflector.h"

#include <atomic>

#include "operator/backend/kubernetes/api/watch_stream.h"
#include "tests/unit/operator_kubernetes_api/stub_api.h"

namespace guccho::ops::kube::reflector_test {
namespace {

using nlohmann::json;

json pod(const std::string& space, const std::string& name, const std::string& node = "") {
  return {{"metadata", {{"namespace", space}, {"name", name}}}, {"spec", {{"nodeName", node}}}};
}

// What was told, as "+a", "~a" and "-a".
struct Told {
  std::mutex mutex;
  std::vector<std::string> all;
  std::function<void(const Change&)> listener() {
    return [this](const Change& change) {
      const std::lock_guard lock(mutex);
      all.push_back((!change.before ? "+" : !change.after ? "-" : "~") + change.key.name);
    };
  }
  std::vector<std::string> so_far() {
    const std::lock_guard lock(mutex);
    return all;
  }
};

TEST(Reflector, ListsThenFollows) {
  StubApi api;
  api.put(kPods, pod("shop", "a"));
  const auto client = api.server().client();
  Told told;
  Reflector pods(*client, {.kind = kPods, .changed = told.listener()});
  ASSERT_TRUE(becomes_true([&] { return pods.synced(); }));
  EXPECT_TRUE(pods.fresh());
  const Object first = pods.get({"shop", "a"});
  ASSERT_TRUE(first);
  EXPECT_EQ((*first)["kind"], "Pod");
  EXPECT_FALSE((*first)["metadata"].contains("managedFields"));

  api.put(kPods, pod("shop", "a", "n1"));
  api.put(kPods, pod("other", "b"));
  api.remove(kPods, {"shop", "a"});
  ASSERT_TRUE(becomes_true([&] { return told.so_far().size() == 4; }));
  EXPECT_EQ(told.so_far(), (std::vector<std::string>{"+a", "~a", "+b", "-a"}));
  EXPECT_FALSE(pods.get({"shop", "a"}));
  EXPECT_EQ((*first)["spec"]["nodeName"], "") << "an object that somebody holds never changes";
  EXPECT_EQ(pods.list().size(), 1U);
  EXPECT_TRUE(pods.list("shop").empty());
  EXPECT_EQ(api.server().received().size(), 2U) << "one list and one watch";
}

TEST(Reflector, FollowsSomeNamespacesOnly) {
  StubApi api;
  const auto client = api.server().client();
  for (const char* space : {"one", "two", "three"}) api.put(kPods, pod(space, "a"));
  Reflector pods(*client, {.kind = kPods, .namespaces = {"one", "three"}, .labels = "x=y"});
  ASSERT_TRUE(becomes_true([&] { return pods.synced(); }));
  EXPECT_EQ(pods.list().size(), 2U);
  EXPECT_FALSE(pods.get({"two", "a"}));
  for (const Received& each : api.server().received()) EXPECT_EQ(each.query("labelSelector"), "x=y");
}

// What happened while nobody watched is told as well, also that an object is gone.
TEST(Reflector, ListsAgainWhenItsVersionIsTooOld) {
  std::atomic<bool> deaf = false;
  StubApi api([&](const Received&, Wire& wire) {
    if (deaf) wire.cut();
    return deaf.load();
  });
  api.put(kPods, pod("shop", "a"));
  api.put(kPods, pod("shop", "b"));
  const auto client = api.server().client();
  Told told;
  Reflector pods(*client, {.kind = kPods, .changed = told.listener()});
  ASSERT_TRUE(becomes_true([&] { return api.server().received().size() == 2; }));
  deaf = true;
  // The watch that runs gets 410 in the middle of a stream with the status 200.
  api.remove(kPods, {"shop", "a"});
  api.put(kPods, pod("shop", "c"));
  api.forget_events();
  ASSERT_TRUE(becomes_true([&] { return api.server().received().size() >= 4; }));
  EXPECT_TRUE(pods.synced());
  EXPECT_TRUE(pods.get({"shop", "b"})) << "a server that does not answer takes nothing away";
  deaf = false;
  ASSERT_TRUE(becomes_true([&] { return pods.get({"shop", "c"}) && !pods.get({"shop", "a"}); }));
  const auto changes = told.so_far();
  EXPECT_EQ(std::ranges::count(changes, "+b"), 1) << "an object that did not change is not told again";
  EXPECT_EQ(std::ranges::count(changes, "~b"), 0);
}

TEST(Reflector, ListsAgainAfterTheStatus410) {
  std::atomic<int> watches = 0;
  StubApi api([&](const Received& request, Wire& wire) {
    if (request.query("watch").empty() || ++watches != 1) return false;
    return wire.refuse(410, "Expired", "too old resource version");
  });
  const auto client = api.server().client();
  Reflector pods(*client, {.kind = kPods});
  EXPECT_TRUE(becomes_true([&] { return watches >= 2; }));
  const auto requests = api.server().received();
  EXPECT_EQ(std::ranges::count_if(requests, [](const Received& each) { return each.query("watch").empty(); }), 2);
}

TEST(Reflector, SurvivesEachBrokenWatch) {
  // Each is what one watch answers; the next one must go on from the same place.
  const std::vector<std::function<void(Wire&)>> faults = {
      [](Wire& wire) { wire.refuse(504, "Timeout", "Too large resource version: 200, current: 100"); },
      [](Wire& wire) { wire.refuse(500, "InternalError", "etcd"); },
      [](Wire& wire) { wire.begin_stream(), wire.chunk("{\"type\":\"ADDED\",\"obj"), wire.cut(); },
      [](Wire& wire) { wire.begin_stream(), wire.chunk("garbage\n"), wire.end_stream(); },
  };
  std::atomic<size_t> watches = 0;
  StubApi api([&](const Received& request, Wire& wire) {
    if (request.query("watch").empty()) return false;
    const size_t number = watches++;
    if (number >= faults.size()) return false;
    faults[number](wire);
    return true;
  });
  const auto client = api.server().client();
  Reflector pods(*client, {.kind = kPods});
  ASSERT_TRUE(becomes_true([&] { return pods.synced(); }));
  api.put(kPods, pod("shop", "late"));
  EXPECT_TRUE(becomes_true([&] { return pods.get({"shop", "late"}) != nullptr; }));
  const auto requests = api.server().received();
  EXPECT_EQ(std::ranges::count_if(requests, [](const Received& each) { return each.query("watch").empty(); }), 1);
}

// A server that was restored from a backup answers so for ever.
TEST(Reflector, ListsAgainWhenAWatchFailsAgainAndAgain) {
  std::atomic<int> lists = 0;
  StubApi api([&](const Received& request, Wire& wire) {
    if (request.query("watch").empty()) {
      ++lists;
      return false;
    }
    return lists < 2 && wire.refuse(504, "Timeout", "Too large resource version");
  });
  const auto client = api.server().client();
  Reflector pods(*client, {.kind = kPods});
  EXPECT_TRUE(becomes_true([&] { return lists == 2; }));
}

TEST(Reflector, SaysWhyNothingIsKnown) {
  StubApi api([](const Received&, Wire& wire) {
    return wire.refuse(403, "Forbidden", "pods is forbidden: User \"x\" cannot list resource \"pods\"");
  });
  const auto client = api.server().client();
  Reflector pods(*client, {.kind = kPods});
  ASSERT_TRUE(becomes_true([&] {
    const auto fresh = pods.fresh();
    return !fresh && fresh.error().text.find("cannot list resource") != std::string::npos;
  })) << pods.fresh().error().text;
  EXPECT_FALSE(pods.synced());
}

TEST(Reflector, EndsInTheMiddleOfASilentWatch) {
  StubApi api;
  const auto client = api.server().client();
  auto pods = std::make_unique<Reflector>(*client, ReflectorOptions{.kind = kPods});
  ASSERT_TRUE(becomes_true([&] { return api.server().received().size() == 2; }));
  const auto begun = std::chrono::steady_clock::now();
  pods.reset();
  EXPECT_LT(std::chrono::steady_clock::now() - begun, std::chrono::seconds(10));
}

TEST(WatchEvent, TellsWhatIsWrong) {
  const auto error_of_line = [](std::string_view line) {
    const auto event = parse_watch_event(kPods, line);
    return event ? "none" : event.error().text;
  };
  EXPECT_EQ(error_of_line("[]"), "watch of pods: not an event");
  EXPECT_EQ(error_of_line(R"({"type":"ADDED","object":3})"), "watch of pods: an event without an object");
  EXPECT_EQ(error_of_line(R"({"type":"NEW","object":{}})"), "watch of pods: the event type \"NEW\" is not known");
  EXPECT_EQ(error_of_line(R"({"type":"ADDED","object":{"metadata":{"name":"a"}}})"),
            "watch of pods: an object without a resourceVersion");
  EXPECT_EQ(error_of_line(R"({"type":"ADDED","object":{"metadata":{"resourceVersion":"1"}}})"),
            "watch of pods: an object without a name");
  const auto gone = parse_watch_event(kPods, R"({"type":"ERROR","object":{"code":410,"message":"too old"}})");
  ASSERT_FALSE(gone);
  EXPECT_EQ(gone.error().kind, Failure::kGone);
  const auto bookmark =
      parse_watch_event(kPods, R"({"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"9"}}})");
  ASSERT_TRUE(bookmark);
  EXPECT_EQ(bookmark->version, "9");
  EXPECT_EQ(bookmark->kind, WatchEvent::Kind::kBookmark);
}

TEST(Backoff, GrowsToALimitAndLeavesSomeToChance) {
  Backoff backoff;
  std::vector<int64_t> longest;
  for (int i = 0; i < 8; ++i) longest.push_back(backoff.next(0).count());
  EXPECT_EQ(longest, (std::vector<int64_t>{200, 400, 800, 1600, 3200, 6400, 10'000, 10'000}));
  for (uint64_t chance : {uint64_t{1}, uint64_t{4999}, UINT64_MAX}) {
    EXPECT_GE(backoff.next(chance), Millis(5'000));
    EXPECT_LT(backoff.next(chance), Millis(10'000));
  }
  backoff.reset();
  EXPECT_EQ(backoff.next(0), Backoff::kFirst);
}

}  // namespace
}  // namespace guccho::ops::kube::reflector_test
