package clients

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"muster/cmd/workload/internal/protocol"
	"muster/model"
	"muster/model/secret"
)

func TestRequesterSaysWhyARequestFailed(t *testing.T) {
	consumer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/echo":
			body, _ := io.ReadAll(r.Body)
			fmt.Fprintf(w, "%s %s %s %s", r.Method, r.Host, r.Header.Get("Content-Type"), body)
		case "/moved":
			w.Header().Set("Location", "/echo")
			w.WriteHeader(http.StatusFound)
		case "/denied":
			http.Error(w, "wrong token\n"+r.Header.Get("Authorization"), http.StatusUnauthorized)
		case "/long":
			http.Error(w, strings.Repeat("界", 100), http.StatusBadGateway)
		case "/hangs":
			<-r.Context().Done()
		}
	}))
	defer consumer.Close()
	for _, c := range []struct {
		request     model.Request
		error, body string
	}{
		{request: model.Request{URL: "/echo"}},
		{request: model.Request{
			URL: "/echo", Body: "{}", Headers: map[string]string{"host": "front"},
			Contains: "POST front application/json {}",
		}},
		{request: model.Request{URL: "/moved", Statuses: []int{302}}},
		{model.Request{URL: "/moved"}, "status 302", ""},
		{model.Request{URL: "/", Contains: "ordered"}, `the body lacks "ordered"`, ""},
		{model.Request{URL: "/long"}, "status 502", strings.Repeat("界", 66)},
		{model.Request{URL: "/hangs", Timeout: 20 * time.Millisecond}, "no response within 20ms", ""},
		{
			model.Request{URL: "/denied", Headers: map[string]string{"Authorization": "Bearer made-for-tests"}},
			"status 401", "wrong token …",
		},
	} {
		record := requester{
			request: c.request.WithDefaults(), transport: &http.Transport{DisableKeepAlives: true},
			consumer: protocol.Node{Name: "consumer1", URL: consumer.URL + c.request.URL},
			secrets:  secret.NewSet(c.request.Secrets()...),
		}.send(t.Context())
		assert.Equal(t, c.error, record.Error, c.request)
		assert.Equal(t, c.body, record.Body, c.request)
	}
}
