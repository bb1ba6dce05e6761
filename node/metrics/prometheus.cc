// Gives the registry to prometheus-cpp: one metric family for each row.
#include "node/metrics/prometheus.h"

#include <prometheus/counter.h>
#include <prometheus/registry.h>
#include <prometheus/summary.h>
#include <prometheus/text_serializer.h>

#include <chrono>

#include "node/base/encoding.h"
#include "node/metrics/registry.h"

namespace guccho::metrics {
namespace {

prometheus::MetricType type_of(Type type) {
  switch (type) {
    case Type::kCounter:
      return prometheus::MetricType::Counter;
    case Type::kGauge:
      return prometheus::MetricType::Gauge;
    case Type::kHistogram:
      return prometheus::MetricType::Histogram;
    case Type::kSummary:
      return prometheus::MetricType::Summary;
    case Type::kInfoOnly:
      break;
  }
  return prometheus::MetricType::Untyped;
}

prometheus::ClientMetric with_labels(const Labels& labels) {
  prometheus::ClientMetric m;
  // Clients choose some values, and Prometheus drops the whole page for one that is no UTF-8.
  for (const auto& [name, value] : labels) m.label.push_back({name, escape_invalid_utf8(value)});
  return m;
}

prometheus::ClientMetric one(Type type, const Sample& sample) {
  prometheus::ClientMetric m = with_labels(sample.labels);
  (type == Type::kCounter ? m.counter.value : m.gauge.value) = sample.value;
  return m;
}

prometheus::ClientMetric one(Type type, const Distribution& d) {
  prometheus::ClientMetric m = with_labels(d.labels);
  if (type == Type::kHistogram) {
    m.histogram.sample_count = d.count;
    m.histogram.sample_sum = d.sum;
    for (const auto& [bound, count] : d.points) {
      m.histogram.bucket.push_back({.cumulative_count = static_cast<uint64_t>(count), .upper_bound = bound});
    }
  } else {
    m.summary.sample_count = d.count;
    m.summary.sample_sum = d.sum;
    for (const auto& [quantile, value] : d.points) m.summary.quantile.push_back({.quantile = quantile, .value = value});
  }
  return m;
}

template <class T>
void add_all(prometheus::MetricFamily& family, Type type, const std::vector<T>& items) {
  for (const T& item : items) family.metric.push_back(one(type, item));
}

void add_value(prometheus::MetricFamily& family, Type type, const Value& value) {
  if (const auto* samples = std::get_if<std::vector<Sample>>(&value)) return add_all(family, type, *samples);
  if (const auto* many = std::get_if<std::vector<Distribution>>(&value)) return add_all(family, type, *many);
  double number = 0;
  if (const auto* u = std::get_if<uint64_t>(&value)) number = static_cast<double>(*u);
  if (const auto* i = std::get_if<int64_t>(&value)) number = static_cast<double>(*i);
  if (const auto* d = std::get_if<double>(&value)) number = *d;
  family.metric.push_back(one(type, Sample{{}, number}));
}

std::vector<prometheus::MetricFamily> families(const Snapshot& snapshot) {
  std::vector<prometheus::MetricFamily> out;
  for (const Metric& metric : registry()) {
    if (metric.prometheus.empty() || (metric.when != nullptr && !metric.when(snapshot))) continue;
    prometheus::MetricFamily family{std::string(metric.prometheus), std::string(metric.help), type_of(metric.type), {}};
    if (const std::string_view why = why_constant(metric); !why.empty()) family.help.append(". Constant: ").append(why);
    add_value(family, metric.type, metric.read(snapshot));
    if (!family.metric.empty()) out.push_back(std::move(family));
  }
  return out;
}

// Adds the figures about the scrapes themselves, under the names that prometheus-cpp's own server gives them.
class Scrapes {
 public:
  Page page(const std::function<Snapshot()>& take) {
    const auto begin = std::chrono::steady_clock::now();
    std::string text = prometheus::TextSerializer().Serialize(registry_.Collect()) + exposition(take());
    count_.Increment();
    bytes_.Increment(static_cast<double>(text.size()));
    micros_.Observe(std::chrono::duration<double, std::micro>(std::chrono::steady_clock::now() - begin).count());
    return {.text = std::move(text), .type = "text/plain; version=0.0.4; charset=utf-8"};
  }

 private:
  prometheus::Counter& counter(const std::string& name, const std::string& help) {
    return prometheus::BuildCounter().Name(name).Help(help).Register(registry_).Add({});
  }

  prometheus::Registry registry_;
  prometheus::Counter& count_ = counter("exposer_scrapes_total", "Scrapes of this page");
  prometheus::Counter& bytes_ = counter("exposer_transferred_bytes_total", "Bytes of all scrapes");
  prometheus::Summary& micros_ = prometheus::BuildSummary()
                                     .Name("exposer_request_latencies")
                                     .Help("Microseconds that making this page took")
                                     .Register(registry_)
                                     .Add({}, prometheus::Summary::Quantiles{{0.5, 0.05}, {0.9, 0.01}, {0.99, 0.001}});
};

}  // namespace

Result<std::unique_ptr<HttpPages>> serve_metrics(std::span<const std::string> bind, uint16_t port,
                                                 const std::function<Snapshot()>& take) {
  const auto page = [take, scrapes = std::make_shared<Scrapes>()] { return scrapes->page(take); };
  return HttpPages::serve(bind, port, "metrics-port", {{"/metrics", page}});
}

std::string exposition(const Snapshot& snapshot) {
  return prometheus::TextSerializer().Serialize(families(snapshot));
}

}  // namespace guccho::metrics
