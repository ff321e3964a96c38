package target

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/client/clienttest"
	"muster/registries/access"
)

// routes is a node. It answers with the status of the longest matching prefix below /nacos, or else with 404.
type routes map[string]int

func (s routes) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	status, longest := http.StatusNotFound, 0
	for prefix, given := range s {
		if strings.HasPrefix(r.URL.Path, "/nacos"+prefix) && len(prefix) > longest {
			status, longest = given, len(prefix)
		}
	}
	w.WriteHeader(status)
	fmt.Fprint(w, `{"hosts": [], "code": 0, "data": []}`)
}

// Releases with their default settings, as an anonymous client sees them.
var (
	nacos25 = routes{"/v1": 200, "/v2": 200}
	nacos31 = routes{
		"/v1": 410, "/v2": 410, "/v1/ns/instance": 200, "/v1/ns/operator": 200, "/v3/client": 200, "/v3/admin": 403,
	}
	nacos32 = routes{"/v1/ns": 501, "/v1/ns/operator": 200, "/v3/client": 200, "/v3/admin": 403}
	nacos33 = routes{"/v1/ns/operator": 200, "/v3": 403}
)

// serve returns a cluster without gRPC. A nil node is silent.
func serve(t *testing.T, nodes ...routes) NacosAPI {
	network := clienttest.New(t)
	c := NacosAPI{Dial: network.Dial}
	for i, node := range nodes {
		address := fmt.Sprintf("10.0.0.%d:8848", i+1)
		if c.URLs = append(c.URLs, "http://"+address); node == nil {
			network.Silence(address)
		} else {
			network.Serve(address, node)
		}
	}
	return c
}

func TestDetect(t *testing.T) {
	for name, c := range map[string]struct {
		nodes []routes
		want  access.API
		err   string
	}{
		"2.5":               {[]routes{nacos25}, access.V1, ""},
		"3.1":               {[]routes{nacos31}, access.V3Client, ""},
		"3.1 and 3.2":       {[]routes{nacos31, nacos32}, access.V3Client, ""},
		"3.3":               {[]routes{nacos33}, "", "403 Forbidden; log in with --username"},
		"all versions":      {[]routes{{"/": 200}}, access.V1, ""},
		"only naming":       {[]routes{{"/v1/ns": 200}}, access.V1, ""},
		"open admin API":    {[]routes{{"/v1": 500, "/v3": 200}}, access.V3, ""},
		"one node fails":    {[]routes{{"/v3": 200}, {"/v3": 503}}, access.V3, ""},
		"starting":          {[]routes{{"/": 503}}, "", "is not ready"},
		"one needs a login": {[]routes{nacos32, nacos33}, "", "10.0.0.2:8848 answered 403"},
		"nothing in common": {[]routes{nacos25, nacos32}, "", "HTTP v1: http://10.0.0.2:8848 answered 501"},
		"only metrics":      {[]routes{{"/v1/ns/operator": 200}}, "", "offers no API of Nacos"},
		"silent":            {[]routes{nacos25, nil, nil}, "", "does not answer"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				api, err := serve(t, c.nodes...).Detect(t.Context())
				require.Equal(t, c.want, api, err)
				if c.err != "" {
					require.ErrorContains(t, err, c.err)
				}
				require.LessOrEqual(t, time.Since(began), requestTimeout)
			})
		})
	}
}

func TestRemoved(t *testing.T) {
	for _, c := range []struct {
		node         routes
		method, path string
		want         oldFamily
	}{
		{routes{"/v1/ns": 200}, "GET", "/nacos/v2/ns/instance", oldFamily{}}, // an incomplete registry has no excuse
		{routes{"/": 200}, "GET", "/nacos/v2/ns/instance", oldFamily{}},
		{nacos31, "POST", "/nacos/v1/ns/instance?ip=1", oldFamily{}},
		{nacos31, "PUT", "/nacos/v1/ns/instance", oldAdmin},
		{nacos32, "POST", "/nacos/v1/ns/instance", oldClient},
		{nacos32, "GET", "/nacos/v1/ns/operator/metrics", oldFamily{}},
		{nacos33, "GET", "/nacos/v2/ns/instance", oldV2},
		{nacos33, "GET", "/nacos/v2/console/namespace", oldConsole},
	} {
		require.Equal(t, c.want.name, serve(t, c.node).Removed(t.Context())(c.method, c.path), c)
	}
}
