// Leadership over the network.
#include "operator/backend/kubernetes/api/lease.h"

#include <atomic>

#include "tests/unit/operator_kubernetes_api/stub_api.h"

namespace guccho::ops::kube::lease_test {
namespace {

using nlohmann::json;

const ObjectKey kLease{"guccho-system", "guccho-operator"};
const CallContext kLong{Millis(20'000), {}};

TEST(KubernetesLeadership, LeadsAndLetsTheNextOneLead) {
  StubApi api;
  const auto client = api.server().client();
  std::atomic<int> leading = 0;
  const auto changed = [&](bool leads) { leading += leads ? 1 : -1; };
  auto first = std::make_unique<KubernetesLeadership>(*client, KubernetesLeadership::Options{kLease, "pod-1", changed});
  ASSERT_TRUE(becomes_true([&] { return first->term().has_value(); }));
  EXPECT_EQ(first->term()->value, 1U);
  const json lease = api.get(kLeases, kLease);
  EXPECT_TRUE(lease["spec"]["holderIdentity"].get<std::string>().starts_with("pod-1_")) << lease;
  EXPECT_EQ(lease["spec"]["leaseDurationSeconds"], 15);
  // Kubernetes refuses a time without six digits after the second.
  EXPECT_EQ(lease["spec"]["renewTime"].get<std::string>().size(), std::string("2024-05-01T10:20:30.000000Z").size());

  // The same name again: a pod that was started twice.
  KubernetesLeadership second(*client, {kLease, "pod-1", {}});
  std::this_thread::sleep_for(Millis(300));
  EXPECT_FALSE(second.term());
  first.reset();
  EXPECT_FALSE(api.get(kLeases, kLease)["spec"].contains("holderIdentity"));
  ASSERT_TRUE(becomes_true([&] { return second.term().has_value(); }));
  EXPECT_EQ(second.term()->value, 2U);
  EXPECT_EQ(leading, 1);
}

// Fails each write that would not outlast an admission webhook of three seconds.
class SlowWrites final : public Client {
 public:
  explicit SlowWrites(std::unique_ptr<Client> inner) : inner_(std::move(inner)) {}
  ApiResult<Reply> call(const Request& request, const CallContext& context) override {
    if (request.method != Method::kGet && context.timeout <= Millis(3000)) return fail(Failure::kUnanswered, "late");
    return inner_->call(request, context);
  }
  ApiResult<void> stream(const Request& request, const std::function<bool(std::string_view)>& line,
                         const CallContext& context) override {
    return inner_->stream(request, line, context);
  }

 private:
  const std::unique_ptr<Client> inner_;
};

TEST(KubernetesLeadership, LeadsBehindASlowWebhook) {
  StubApi api;
  SlowWrites client(api.server().client());
  KubernetesLeadership leadership(client, {kLease, "pod-1", {}});
  EXPECT_TRUE(becomes_true([&] { return leadership.term().has_value(); }));
}

TEST(KubernetesLeadership, OutgrowsANodesTermAndKeepsWhatOthersWrote) {
  StubApi api;
  api.put(kLeases,
          {{"metadata", {{"namespace", kLease.namespace_name}, {"name", kLease.name}, {"labels", {{"a", "b"}}}}}});
  const auto client = api.server().client();
  KubernetesLeadership leadership(*client, {kLease, "pod-1", {}});
  ASSERT_TRUE(becomes_true([&] { return leadership.term().has_value(); }));
  const auto raised = leadership.outgrow({70}, kLong);
  ASSERT_TRUE(raised) << raised.error().text;
  EXPECT_EQ(raised->value, 71U);
  EXPECT_EQ(api.get(kLeases, kLease)["spec"]["leaseTransitions"], 70);
  EXPECT_EQ(api.get(kLeases, kLease)["metadata"]["labels"]["a"], "b");
}

TEST(KubernetesLeadership, StopsWhenTheLeaseIsAnothers) {
  StubApi api;
  const auto client = api.server().client();
  KubernetesLeadership leadership(*client, {kLease, "pod-1", {}});
  ASSERT_TRUE(becomes_true([&] { return leadership.term().has_value(); }));
  json lease = api.get(kLeases, kLease);
  lease["spec"]["holderIdentity"] = "other";
  lease["spec"]["leaseTransitions"] = 9;
  api.put(kLeases, lease);
  const auto outgrown = leadership.outgrow({70}, kLong);
  ASSERT_FALSE(outgrown);
  EXPECT_EQ(outgrown.error().text, "other leads");
  EXPECT_EQ(api.get(kLeases, kLease)["spec"]["leaseTransitions"], 9);
}

TEST(KubernetesLeadership, SaysWhichRightIsMissing) {
  StubApi api([](const Received&, Wire& wire) {
    return wire.refuse(403, "Forbidden", "leases is forbidden: User \"x\" cannot get resource \"leases\"");
  });
  const auto client = api.server().client();
  KubernetesLeadership leadership(*client, {kLease, "pod-1", {}});
  EXPECT_TRUE(becomes_true([&] {
    const auto term = leadership.term();
    return !term && term.error().text.find("cannot get resource \"leases\"") != std::string::npos;
  }));
}

}  // namespace
}  // namespace guccho::ops::kube::lease_test
