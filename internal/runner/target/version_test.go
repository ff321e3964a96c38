package target

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/registries"
	"muster/registries/access"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/registries/eureka"
	"muster/registries/nacos"
	"muster/registries/nats"
	"muster/registries/zookeeper"
)

func TestVersion(t *testing.T) {
	answers := func(path, body string) string {
		routes := http.NewServeMux()
		routes.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) })
		server := httptest.NewServer(routes)
		t.Cleanup(server.Close)
		return server.URL
	}
	// says returns a server that reads a question of some length, and answers it.
	says := func(length int, text string) string {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		t.Cleanup(func() { listener.Close() })
		go func() {
			if conn, err := listener.Accept(); err == nil {
				_, _ = conn.Read(make([]byte, length))
				fmt.Fprint(conn, text)
				conn.Close()
			}
		}()
		return "http://" + listener.Addr().String()
	}
	old, upgraded := answers("/version", `{"etcdserver": "3.5.1"}`), answers("/version", `{"etcdserver": "3.6.0"}`)
	for _, c := range []struct {
		registry registries.Registry
		urls     []string
		want     string
	}{
		{etcd.Registry{}, []string{upgraded, old, old}, "3.5.1, 3.6.0"},
		{etcd.Registry{}, []string{old, answers("/version", `{"etcdserver": "\u001b[2J"}`)}, "3.5.1, unknown"},
		{consul.Registry{}, []string{answers("/v1/agent/self", `{"Config": {"Version": "1.12.9"}}`)}, "1.12.9"},
		{nacos.Registry{}, []string{answers("/nacos/v1/console/server/state", `{"version": "2.5.0"}`)}, "2.5.0"},
		{nacos.Registry{}, []string{answers("/nacos/v3/admin/core/state", `{"data": {"version": "3.1.0"}}`)}, "3.1.0"},
		{nats.Registry{}, []string{says(0, "INFO {\"version\":\"2.11.0\"} \r\n")}, "2.11.0"},
		{zookeeper.Registry{}, []string{says(len("srvr"), "Zookeeper version: 3.9.5-abc, built on\n")}, "3.9.5"},
		{eureka.Registry{}, []string{old}, "unknown"},
	} {
		version, line := Version(t.Context(), c.registry.Facts(), c.urls, access.Access{})
		require.Equal(t, c.want, version, line)
		require.Contains(t, line, "version is "+c.want)
	}
}
