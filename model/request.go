package model

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model/secret"
)

// Request is an HTTP request that muster sends to each consumer at a steady rate. To serve it, the consumer calls a
// provider. A file may give only the URL, as a string.
type Request struct {
	// URL has no scheme and no host, as in ":8080/order".
	URL string `json:"url"`
	// Method is empty for GET, or for POST if there is a Body.
	Method  string            `json:"method,omitempty"`
	Headers map[string]string `json:"headers,omitempty"`
	Body    string            `json:"body,omitempty"`
	// Rate is the number of requests per second for each consumer. 0 means DefaultRequestRate.
	Rate float64 `json:"rate,omitempty"`
	// Timeout limits the wait for the whole response. 0 means DefaultRequestTimeout.
	Timeout time.Duration `json:"timeout_ns,omitempty"`
	// Statuses are those of a success. Empty means 200 to 299.
	Statuses []int `json:"statuses,omitempty"`
	// Contains is a text that the body of a success must have in its first MiB.
	Contains string `json:"contains,omitempty"`
}

// The defaults of a Request.
const (
	DefaultRequestRate    = 5
	DefaultRequestTimeout = 5 * time.Second
)

// UnmarshalText reads the short form, which is the URL.
func (r *Request) UnmarshalText(text []byte) error {
	*r = Request{URL: string(text)}
	return nil
}

// UnmarshalJSON reads the long form, which encoding/json would refuse because of UnmarshalText.
func (r *Request) UnmarshalJSON(data []byte) error {
	type fields Request
	return json.Unmarshal(data, (*fields)(r))
}

// WithDefaults fills in Method, Rate and Timeout.
func (r Request) WithDefaults() Request {
	if r.Method == "" && r.Body != "" {
		r.Method = "POST"
	}
	r.Method = strings.ToUpper(cmp.Or(r.Method, "GET"))
	r.Rate = cmp.Or(r.Rate, DefaultRequestRate)
	r.Timeout = cmp.Or(r.Timeout, DefaultRequestTimeout)
	return r
}

// Interval returns the time between two requests to one consumer.
func (r Request) Interval() time.Duration {
	return time.Duration(float64(time.Second) / r.WithDefaults().Rate)
}

// Accepts reports whether a status is that of a success.
func (r Request) Accepts(status int) bool {
	if len(r.Statuses) == 0 {
		return status/100 == 2
	}
	return slices.Contains(r.Statuses, status)
}

// isWithoutHost reports whether a text is a URL that begins with its port or its path, so that it cannot change the
// host to which it is appended.
func isWithoutHost(text string) bool {
	port, _, _ := strings.Cut(text, "/")
	_, err := strconv.ParseUint(strings.TrimPrefix(port, ":"), 10, 16)
	hasPort := strings.HasPrefix(port, ":") && err == nil
	return hasPort || strings.HasPrefix(text, "/")
}

// httpToken matches a method or the name of a header.
var httpToken = regexp.MustCompile("^[-!#$%&'*+.^_`|~0-9A-Za-z]+$")

// validate adds the invalid fields. Its errors quote no value that may be secret.
func (r Request) validate(wrong *fieldErrors) {
	shown := secret.Masked.URL(r.URL)
	switch _, err := url.Parse("http://host" + r.URL); {
	case !isWithoutHost(r.URL) || strings.HasPrefix(r.URL, "//"):
		wrong.add("request", "request must be a port and a path without a scheme or a host, as in :8080/order, "+
			"because muster calls each consumer at its own address; got %q", shown)
	case err != nil || strings.Contains(r.URL, " "):
		wrong.add("request", "request must be a valid URL, with %%20 for a space and %%25 for %%; got %q", shown)
	}
	if r.Method != "" && !httpToken.MatchString(r.Method) {
		wrong.add("request.method", "method must be one word, such as POST; got %q", r.Method)
	}
	for _, name := range slices.Sorted(maps.Keys(r.Headers)) {
		isControl := func(c rune) bool { return c < ' ' && c != '\t' }
		if !httpToken.MatchString(name) {
			wrong.add("request.headers", "a header's name must be one word, as in {Content-Type: text/plain}")
		} else if strings.ContainsFunc(r.Headers[name], isControl) {
			wrong.add("request.headers", "the value of the header %s must be one line of text", name)
		}
	}
	if !(r.Rate >= 0) {
		wrong.add("request.rate", "rate must be above 0, got %v", r.Rate)
	}
	if r.Timeout < 0 {
		wrong.add("request.timeout", "timeout must be above 0, got %v", r.Timeout)
	}
	for _, status := range r.Statuses {
		if status < 200 || status > 599 {
			wrong.add("request.statuses", "each of statuses must be 200 to 599, got %d", status)
		}
	}
}
