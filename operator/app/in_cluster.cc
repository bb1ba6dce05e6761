// guccho-operator on Kubernetes: the engine over the API server, until a signal ends it. The clusters go on without it.
#include <fmt/format.h>
#include <malloc.h>
#include <signal.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <thread>

#include "node/base/log.h"
#include "node/base/version.h"
#include "node/metrics/http_pages.h"
#include "operator/app/operator_metrics.h"
#include "operator/app/run.h"
#include "operator/backend/kubernetes/api/lease.h"
#include "operator/backend/kubernetes/api/store.h"
#include "operator/backend/kubernetes/kubernetes_backend.h"
#include "operator/backend/kubernetes/transfers/transfers.h"
#include "operator/backend/nodes/grpc_node_admin.h"
#include "operator/engine/engine.h"
#include "operator/engine/log_lines.h"

namespace guccho::ops::app {
namespace {

constexpr int kThreads = 8;  // so many clusters are looked after at once
// An admission webhook may take 30 s, and the API server gives up on a write after 34 s.
constexpr Millis kWriteTimeout{35'000};
// Up to this number, connections to all nodes fit into the memory that the chart requests.
constexpr size_t kManyClusters = 40;
// glibc would make eight heaps for each core of the machine, and each would keep the memory of its busiest moment.
constexpr int kHeaps = 2;

std::string environment(const char* name) {
  const char* value = std::getenv(name);
  return value ? value : "";
}

std::string own_name() {
  if (std::string pod = environment("POD_NAME"); !pod.empty()) return pod;
  char name[256] = {};
  ::gethostname(name, sizeof name - 1);
  return name;
}

}  // namespace

int run(const InCluster& options) {
  log::set_role('O');
  ::mallopt(M_ARENA_MAX, kHeaps);
  auto config = kube::find_config(options.kubeconfig);
  if (!config) return complain(config.error().text, kBadUsage);
  std::string own_namespace = environment("POD_NAMESPACE");
  if (own_namespace.empty()) own_namespace = config->namespace_name;
  const std::string server = config->server;
  // The HTTP library reads all of the system's authorities for each call, before ours replace them.
  if (!config->authorities.empty()) ::setenv("SSL_CERT_FILE", "/dev/null", /*overwrite=*/1);
  auto client = kube::make_client(*config);
  if (!client) return complain(client.error().text, kBadUsage);

  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGTERM);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  ::signal(SIGPIPE, SIG_IGN);

  OperatorMetrics metrics;
  kube::KubernetesStore store(**client, options.namespaces);
  const auto nodes = make_grpc_node_admin();
  const SystemClock clock;
  const ObjectKey lease{options.lease_namespace.empty() ? own_namespace : options.lease_namespace, options.lease_name};
  // Whoever begins to lead looks at all clusters at once, and not when their next looks are due.
  const auto lead = [&](bool leading) {
    log::notice("{}", leading ? "This operator leads" : "This operator stands by");
    metrics.set_leading(leading);
    if (!leading) return;
    if (const auto clusters = store.list({})) {
      for (const ObjectKey& key : *clusters) store.touch(key);
    }
  };
  kube::KubernetesLeadership leadership(**client, {.lease = lease, .name = own_name(), .changed = lead});
  kubernetes::Transfers transfers(**client, store,
                                  {options.namespaces, {options.node_image, options.allow_pod_template}, [&] {
                                     return leadership.term().has_value();
                                   }});
  kubernetes::KubernetesBackend backend(
      **client, store, options.namespaces,
      {.allow_pod_template = options.allow_pod_template,
       .own_namespace = environment("POD_NAMESPACE"),
       .lease = lease.str(),
       .transfer_news = [&](const RedisCluster& each) { return transfers.news_of(each); },
       .admit_to_transfers = [&](const RedisCluster& each) { transfers.admit(each); }});

  using guccho::metrics::HttpPages;
  using guccho::metrics::Page;
  const std::vector<std::string> everywhere = {"*", "-::*"};
  auto health =
      HttpPages::serve(everywhere, options.health_port, "port",
                       {{"/live", [] { return Page{.text = "ok\n"}; }},
                        {"/ready", [&] {
                           const auto ready = store.list({});
                           return Page{.ok = ready.has_value(), .text = ready ? "ok\n" : ready.error().text + "\n"};
                         }}});
  if (!health) return complain("--health-port: " + health.error().text);
  auto scraped = HttpPages::serve(
      everywhere, options.metrics_port, "port",
      {{"/metrics", [&] { return Page{.text = metrics.text(), .type = "text/plain; version=0.0.4"}; }}});
  if (!scraped) return complain("--metrics-port: " + scraped.error().text);

  log::notice("guccho-operator {} at {}, Lease {}", release_version(), server, lease.str());
  Engine engine({store, backend, *nodes, leadership, clock},
                {.release = {.image = options.node_image},
                 .write_timeout = kWriteTimeout,
                 .log_events = true,
                 .idle_watch_above = kManyClusters},
                [&](const ObjectKey& key, const Outcome& outcome) {
                  log_outcome(key, outcome);
                  const auto cluster = store.get(key, {});
                  metrics.add_round(key, outcome, cluster && *cluster ? &(*cluster)->spec : nullptr);
                });
  int number = 0;
  {
    const std::jthread worker([&](std::stop_token stop) { engine.run(kThreads, stop); });
    ::sigwait(&signals, &number);
  }
  log::notice("Signal {}: the operator ends, the clusters go on", number);
  // The HTTP library takes up to two seconds to stop. The Lease is what others wait for.
  return 0;
}

}  // namespace guccho::ops::app
