package httpapi

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/nodes/imitation"
	"muster/nodes/registry"
)

// The owner reads a write on a pooled connection, which then breaks. The write may have taken effect.
func TestForwardingOverAConnectionThatBreaks(t *testing.T) {
	for name, c := range map[string]struct {
		kind                 string
		then, want, attempts int
	}{
		"an ephemeral write is repeated":     {"ephemeral=true", 200, 200, 2},
		"a refusal of that proves nothing":   {"ephemeral=true", 400, 500, 2},
		"a persistent write is not repeated": {"ephemeral=false", 200, 500, 1},
	} {
		t.Run(name, func(t *testing.T) {
			var requests atomic.Int32
			owner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				switch requests.Add(1) {
				case 2:
					panic(http.ErrAbortHandler)
				case 3:
					w.WriteHeader(c.then)
				}
			}))
			defer owner.Close()
			address := owner.Listener.Addr().String()
			n := newNode(t, func(o *Options) {
				o.Owner = func(string) string { return address }
				o.Registry = registry.New(registry.Options{Imitate: imitation.Nacos()}) // forwards both kinds
			})
			for _, want := range []int{200, c.want} {
				status, body := n.ask(t, "POST", instancePath, "serviceName=s", "ip=10.0.0.1", "port=80", c.kind)
				require.Equal(t, want, status, body)
			}
			require.EqualValues(t, 1+c.attempts, requests.Load())
		})
	}
}
