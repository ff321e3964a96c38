package clients

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client"
)

// healthCheckers holds the settings for the kinds of health checks that are not the registry's default.
var healthCheckers = map[model.Probe]string{
	model.ProbeHTTP: httpChecker, model.ProbeBusy: httpChecker, model.ProbeMixed: httpChecker,
	model.ProbeNone: `{"type":"NONE"}`,
}

const httpChecker = `{"type":"HTTP","path":"/health","headers":"X-Probe:registry"}`

// workChecked sets the health checker, and then goes through the outages. The server keeps listening, so a node that
// falls back to the default check takes it for healthy.
func (s *server) workChecked(ctx context.Context, checker string) {
	if s.process.Load.Variety.Probe == model.ProbeMixed {
		s.services = s.services[:1]
	}
	for _, service := range s.services {
		s.insist(ctx, model.Record{Call: model.SetProbe, Service: service}, func(route client.Route) client.Answer {
			return s.HTTP.SetHealthChecker(ctx, route, service, s.instance.Cluster, checker)
		})
	}
	if !s.report(ctx) { // the default check may have failed meanwhile
		return
	}
	turn := func(at time.Duration, event model.Call) bool {
		if !s.Until(ctx, s.At(at)) {
			return false
		}
		s.recordEvent(event)
		s.failing.Store(event == model.ServerGone)
		return s.report(ctx)
	}
	for _, outage := range s.outages {
		if !turn(outage.From, model.ServerGone) || outage.For == 0 ||
			!turn(outage.From+outage.For, model.ServerListens) {
			return
		}
	}
}

// report sends the server's health, if the registry does not check it. It returns false if an attempt may still arrive
// later, in which case the health must not change again.
func (s *server) report(ctx context.Context) (settled bool) {
	if s.process.Load.Variety.Probe != model.ProbeNone {
		return true
	}
	instance, settled := s.instance, true
	instance.Healthy = !s.failing.Load()
	for _, service := range s.services {
		operation := model.Record{Call: model.SetHealth, Service: service, Instance: &instance}
		settled = s.insist(ctx, operation, func(route client.Route) client.Answer {
			return s.HTTP.SetHealth(ctx, route, service, instance)
		}) && settled
	}
	return settled
}

// insist repeats a call until it succeeds or ctx ends. It returns false if an attempt had an unknown outcome.
func (s *server) insist(ctx context.Context, operation model.Record, send func(client.Route) client.Answer) bool {
	for settled := true; ; s.MoveOn() {
		outcome := s.Call(operation, send).Outcome
		settled = settled && outcome != model.Unknown
		if outcome == model.OK || !s.Until(ctx, time.Now().Add(worker.RetryDelay)) {
			return settled
		}
	}
}

// answer answers the HTTP health checks on a connection. Like most servers, it leaves it to the node to close that.
func (s *server) answer(connection net.Conn) {
	defer connection.Close()
	for requests := bufio.NewReader(connection); ; {
		request, err := http.ReadRequest(requests)
		if err != nil {
			return
		}
		s.answerOne(connection, request)
		if request.Close {
			return
		}
	}
}

// answerOne answers a health check. It succeeds only with the path and the header of httpChecker.
func (s *server) answerOne(connection net.Conn, request *http.Request) {
	status := http.StatusOK
	switch busy := s.failing.Load() && s.process.Load.Variety.Probe.Busy(); {
	case busy && s.hangs:
		_, _ = io.Copy(io.Discard, connection) // until the node gives up
		return
	case busy:
		status = http.StatusServiceUnavailable
	case s.failing.Load() || request.URL.Path != "/health" || request.Header.Get("X-Probe") != "registry":
		status = http.StatusInternalServerError
	}
	fmt.Fprintf(connection, "HTTP/1.1 %d %s\r\nContent-Length: 0\r\n\r\n", status, http.StatusText(status))
}
