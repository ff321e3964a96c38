package httpapi

import (
	"io"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/nodes/registry"
)

// The CORS headers allow any origin and list what is permitted.
func TestCORS(t *testing.T) {
	n := newNodeOf(t, registry.Nacos2)
	for _, test := range []struct {
		method  string
		headers map[string]string
		want    map[string]string
	}{
		{"GET", nil, map[string]string{"Access-Control-Allow-Origin": ""}},
		{"GET", map[string]string{"Origin": "http://" + n.address},
			map[string]string{"Access-Control-Allow-Origin": ""}},
		{"GET", map[string]string{"Origin": "http://example.org"},
			map[string]string{
				"Access-Control-Allow-Origin": "http://example.org", "Access-Control-Allow-Credentials": "true",
				"Access-Control-Max-Age": "",
			}},
		{"OPTIONS", map[string]string{"Origin": "http://example.org", "Access-Control-Request-Method": "PUT",
			"Access-Control-Request-Headers": "accesstoken"},
			map[string]string{"Access-Control-Allow-Origin": "http://example.org",
				"Access-Control-Allow-Methods": "PUT",
				"Access-Control-Allow-Headers": "accesstoken", "Access-Control-Max-Age": "18000"}},
	} {
		request, err := http.NewRequest(test.method, "http://"+n.address+"/nacos/v1/ns/operator/metrics", nil)
		require.NoError(t, err)
		for name, value := range test.headers {
			request.Header.Set(name, value)
		}
		response, err := http.DefaultClient.Do(request)
		require.NoError(t, err)
		_, err = io.Copy(io.Discard, response.Body)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, 200, response.StatusCode)
		require.Equal(t, []string{"Origin", "Access-Control-Request-Method", "Access-Control-Request-Headers"},
			response.Header.Values("Vary"))
		for name, value := range test.want {
			require.Equal(t, value, response.Header.Get(name), "%s %v: %s", test.method, test.headers, name)
		}
	}
}
