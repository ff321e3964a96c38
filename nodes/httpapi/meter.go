package httpapi

import (
	"net/http"
	"strings"
	"sync"
	"time"
)

// meter counts and times answers. Only paths in the route table become labels, which bounds its size.
type meter struct {
	began   time.Time
	mu      sync.Mutex
	answers map[answered]duration
}

// answered is the label set of an answer.
type answered struct {
	method, path string
	status       int
}

// duration summarizes the latencies of one label set.
type duration struct {
	count   uint64
	sum     time.Duration
	longest peak
}

// peakSlot is the time that one slot of a peak covers.
const peakSlot = 20 * time.Second

// peak is the maximum over the last three slots, so that one slow answer does not show forever (Micrometer:
// TimeWindowMax, by a ring of three and a step of one minute).
type peak [3]struct {
	turn    int64
	longest time.Duration
}

// note records a latency. at is the time since the meter started.
func (p *peak) note(at, took time.Duration) {
	turn := int64(at / peakSlot)
	place := &p[turn%int64(len(p))]
	if place.turn != turn {
		place.turn, place.longest = turn, 0
	}
	place.longest = max(place.longest, took)
}

// of returns the maximum at a time since the meter started.
func (p *peak) of(at time.Duration) (longest time.Duration) {
	for _, place := range p {
		if int64(at/peakSlot)-place.turn < int64(len(p)) {
			longest = max(longest, place.longest)
		}
	}
	return longest
}

func newMeter() *meter { return &meter{began: time.Now(), answers: map[answered]duration{}} }

func (m *meter) note(kind answered, took time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	d := m.answers[kind]
	d.count++
	d.sum += took
	d.longest.note(time.Since(m.began), took)
	m.answers[kind] = d
}

// metered answers a request and counts the answer.
func (s *Server) metered(w http.ResponseWriter, r *http.Request) {
	began, noting := time.Now(), &statusWriter{ResponseWriter: w, status: http.StatusOK}
	s.serve(noting, r)
	s.meter.note(answered{methodLabel(r.Method), s.pathLabel(r.URL.Path), noting.status}, time.Since(began))
}

// pathLabel returns the label of a path, or "/**" for an unknown one (Micrometer: WebMvcTags.uri).
func (s *Server) pathLabel(path string) string {
	path, _ = strings.CutPrefix(path, "/nacos")
	path = strings.TrimSuffix(path, "/")
	if above := routePath(path); above != path {
		return above + "{key}"
	}
	if _, known := s.routes[path]; known {
		return path
	}
	return "/**"
}

func methodLabel(method string) string {
	switch method {
	case get, post, put, patch, del, http.MethodHead, http.MethodOptions:
		return method
	}
	return unknownMethod
}

// unknownMethod labels all non-standard methods.
const unknownMethod = "UNKNOWN"

// outcome returns the class of a status (Micrometer: Outcome).
func outcome(status int) string {
	switch status / 100 {
	case 1:
		return "INFORMATIONAL"
	case 2:
		return "SUCCESS"
	case 3:
		return "REDIRECTION"
	case 4:
		return "CLIENT_ERROR"
	case 5:
		return "SERVER_ERROR"
	}
	return "UNKNOWN"
}

// statusWriter records the status of an answer.
type statusWriter struct {
	http.ResponseWriter
	status int
}

func (w *statusWriter) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap is for http.ResponseController.
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
