//go:build !wasip1

package httpapi

import (
	"bytes"
	"net/http"
	"runtime"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"muster/nodes/registry"
)

// The metrics have the names that Nacos 2.5.0 exports (naming/monitor/MetricsMonitor, core/monitor/MetricsMonitor).
// Most are computed on each scrape. The metrics of Nacos's queues, executors and JVM are missing; muster_refused_total
// is an addition.
var (
	monitored    = prometheus.NewDesc("nacos_monitor", "", []string{"module", "name"}, nil)
	publishing   = prometheus.NewDesc("nacos_naming_publisher", "", []string{"version"}, nil)
	subscribing  = prometheus.NewDesc("nacos_naming_subscriber", "", []string{"version"}, nil)
	requests     = prometheus.NewDesc("http_server_requests_seconds", requestHelp, requestLabels, nil)
	longest      = prometheus.NewDesc("http_server_requests_seconds_max", requestHelp, requestLabels, nil)
	refusedTotal = prometheus.NewDesc("muster_refused_total",
		"Number of requests and connections rejected because they exceeded a limit or came from an unknown "+
			"sender.", []string{"what"}, nil)
	heapUsed     = prometheus.NewDesc("go_memstats_heap_inuse_bytes", "Number of heap bytes that are in use.", nil, nil)
	goroutines   = prometheus.NewDesc("go_goroutines", "Number of goroutines that currently exist.", nil, nil)
	descriptions = []*prometheus.Desc{
		monitored, publishing, subscribing, requests, longest, refusedTotal, heapUsed, goroutines,
	}
)

const requestHelp = "Duration of HTTP server request handling"

// requestLabels are Micrometer's. The label exception is always "None".
var requestLabels = []string{"exception", "method", "outcome", "status", "uri"}

// unmeasured is Nacos's value for a latency without samples.
const unmeasured = -1

// Describe implements prometheus.Collector.
func (s *Server) Describe(to chan<- *prometheus.Desc) {
	for _, d := range descriptions {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (s *Server) Collect(metrics chan<- prometheus.Metric) {
	gauge := func(description *prometheus.Desc, value float64, labels ...string) {
		metrics <- prometheus.MustNewConstMetric(description, prometheus.GaugeValue, value, labels...)
	}
	counts, counters := s.options.Registry.Counts(), s.counters()
	for name, value := range s.monitor(counts, counters) {
		gauge(monitored, value, "naming", name)
	}
	gauge(monitored, float64(len(s.options.Balancer.Connections())), "core", "longConnection")
	gauge(publishing, float64(counts.EphemeralClients+counts.PersistentClients), "v1")
	gauge(publishing, float64(counts.Connections), "v2")
	gauge(subscribing, float64(counts.SocketSubscribers), "v1")
	gauge(subscribing, float64(counts.Subscribers-counts.SocketSubscribers), "v2")
	for what, count := range counters.Refused {
		metrics <- prometheus.MustNewConstMetric(refusedTotal, prometheus.CounterValue, float64(count), what)
	}
	s.collectRequests(metrics)
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	gauge(heapUsed, float64(memory.HeapInuse))
	gauge(goroutines, float64(runtime.NumGoroutine()))
}

func (s *Server) counters() Counters {
	if s.options.Counters == nil {
		return Counters{}
	}
	return s.options.Counters()
}

// monitor returns the metrics of the naming module. Push counts cover gRPC and UDP. A push's cost is the time in ms
// until its gRPC acknowledgement.
func (s *Server) monitor(counts registry.Counts, counters Counters) map[string]float64 {
	leads := 0.0
	if s.leads(s.options.Raft()) {
		leads = 1
	}
	udp, grpc := s.options.Pushes(false), counters.Pushes
	average, maximum := float64(unmeasured), float64(unmeasured)
	if grpc.Acknowledged > 0 {
		average = float64(grpc.Took.Milliseconds()) / float64(grpc.Acknowledged)
		maximum = float64(grpc.Longest.Milliseconds())
	}
	return map[string]float64{
		"serviceCount": float64(counts.Services), "ipCount": float64(counts.Instances),
		"subscriberCount": float64(counts.Subscribers), "leaderStatus": leads,
		"totalPush": float64(udp.Total + grpc.Total), "failedPush": float64(udp.Failed + grpc.Failed),
		"emptyPush": float64(grpc.Empty), "avgPushCost": average, "maxPushCost": maximum,
		"totalPushCountForAvg": float64(grpc.Acknowledged), "totalPushCostForAvg": float64(grpc.Took.Milliseconds()),
		"tcpHealthCheck": float64(counters.Checks["TCP"]), "httpHealthCheck": float64(counters.Checks["HTTP"]),
		"mysqlHealthCheck": float64(counters.Checks["MYSQL"]),
	}
}

func (s *Server) collectRequests(metrics chan<- prometheus.Metric) {
	s.meter.mu.Lock()
	defer s.meter.mu.Unlock()
	for kind, took := range s.meter.answers {
		labels := []string{"None", kind.method, outcome(kind.status), strconv.Itoa(kind.status), kind.path}
		metrics <- prometheus.MustNewConstSummary(requests, took.count, took.sum.Seconds(), nil, labels...)
		metrics <- prometheus.MustNewConstMetric(longest, prometheus.GaugeValue,
			took.longest.of(time.Since(s.meter.began)).Seconds(), labels...)
	}
}

// prometheusText handles GET /actuator/prometheus.
func (s *Server) prometheusText(*request) (answer, *failure) {
	gathered := prometheus.NewRegistry()
	if err := gathered.Register(s); err != nil {
		return nil, internalError(err)
	}
	families, err := gathered.Gather()
	if err != nil {
		return nil, internalError(err)
	}
	var text bytes.Buffer
	for _, family := range families {
		if _, err := expfmt.MetricFamilyToText(&text, family); err != nil {
			return nil, internalError(err)
		}
	}
	return &relayed{status: http.StatusOK, media: "text/plain;version=0.0.4;charset=utf-8", body: text.Bytes()}, nil
}

func (s *Server) tableMetrics() routeTable {
	return routeTable{"/actuator/prometheus": {get: {handle: s.prometheusText}}}
}
