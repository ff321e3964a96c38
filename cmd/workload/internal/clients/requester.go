package clients

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"muster/cmd/workload/internal/protocol"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/model/secret"
)

// requester sends the applications' request to one consumer. It is an open loop: a slow response does not delay the
// next request.
type requester struct {
	*worker.Worker
	request model.Request
	// secrets are those of the applications, which an error page may repeat.
	secrets *secret.Set
	// consumer has the request's whole URL.
	consumer protocol.Node
	service  model.Service
	// transport has no proxy, and follows no redirect, so requests reach only the consumer. Each request has its own
	// connection, because one that a restart has broken would fail a request through no fault of the consumer.
	transport *http.Transport
}

// joinRequesters adds a requester for each consumer, if the applications have a request.
func (r *roster) joinRequesters() {
	for _, consumer := range r.Requested {
		r.join("user-of-"+consumer.Name, 0, func(w *worker.Worker) (actor, error) {
			return requester{
				Worker: w, request: r.Applications.Request.WithDefaults(), consumer: consumer,
				secrets: r.Secrets, service: r.Applications.Scoped(),
				transport: &http.Transport{DialContext: r.Cluster.Dialer(), DisableKeepAlives: true},
			}, nil
		})
	}
}

func (c requester) work(ctx context.Context) {
	var open sync.WaitGroup
	defer open.Wait()
	c.Repeat(ctx, c.Load.WarmUp, c.request.Interval(), func(ctx context.Context) {
		open.Go(func() {
			if record := c.send(ctx); ctx.Err() == nil {
				c.History.Print(record)
			}
		})
	})
}

// The limits of a response's body, in bytes: how much is read, and how much of a failure is recorded.
const maxBody, recordedBody = 1 << 20, 200

// searchedBody is how much of a failure is searched for secrets, in bytes. An encoding may be longer than the record.
const searchedBody = 16 << 10

// send sends one request, and returns its record.
func (c requester) send(ctx context.Context) model.Record {
	ctx, cancel := context.WithTimeout(ctx, c.request.Timeout)
	defer cancel()
	began := time.Now()
	status, body, err := c.exchange(ctx)
	record := model.Record{
		Client: c.consumer.Name, Phase: model.Event, Call: model.Requested, Service: c.service,
		Status: status, Took: time.Since(began),
	}
	switch {
	case err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded):
		record.Error = fmt.Sprintf("no response within %v", c.request.Timeout)
	case err != nil:
		record.Error = c.excerpt(err.Error())
	case !c.request.Accepts(status):
		record.Error = fmt.Sprintf("status %d", status)
	case !strings.Contains(body, c.request.Contains):
		record.Error = fmt.Sprintf("the body lacks %q", c.excerpt(c.request.Contains))
	}
	if record.Error != "" {
		record.Body = c.excerpt(body)
	}
	return record
}

// exchange returns the response to one request. The status is 0 if there is none.
func (c requester) exchange(ctx context.Context) (status int, body string, _ error) {
	request, err := http.NewRequestWithContext(ctx, c.request.Method, c.consumer.URL, strings.NewReader(c.request.Body))
	if err != nil {
		return 0, "", err
	}
	if json.Valid([]byte(c.request.Body)) {
		request.Header.Set("Content-Type", "application/json")
	}
	for name, value := range c.request.Headers {
		request.Header.Set(name, value)
	}
	request.Host = request.Header.Get("Host")
	response, err := c.transport.RoundTrip(request)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, maxBody))
	return response.StatusCode, string(text), err
}

// excerpt returns the beginning of a text as one line, without the secrets.
func (c requester) excerpt(text string) string {
	text = strings.Join(strings.Fields(c.secrets.Hide(text[:min(len(text), searchedBody)])), " ")
	return strings.ToValidUTF8(text[:min(len(text), recordedBody)], "")
}
