package httpapi

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/nodes/registry"
)

func TestSwitchEntries(t *testing.T) {
	text := func(text string) *string { return &text }
	for _, test := range []struct {
		entry, value string
		turned       func(*registry.Switches)
		refused      string
	}{
		{"distro", "false", func(s *registry.Switches) { s.DistroEnabled = false }, ""},
		{"check", "no", func(s *registry.Switches) { s.HealthCheckEnabled = false }, ""},
		{"enableStandalone", "false", func(*registry.Switches) {}, ""},
		{"enableStandalone", "", func(s *registry.Switches) { s.EnableStandalone = false }, ""},
		{"masters", "a,b", func(s *registry.Switches) { s.Masters = []string{"a", "b"} }, ""},
		{"overriddenServerStatus", "DOWN", func(s *registry.Switches) { s.OverriddenServerStatus = text("DOWN") }, ""},
		{"overriddenServerStatus", "null", func(s *registry.Switches) { s.OverriddenServerStatus = text("") }, ""},
		{"limitedUrlMap", "/a:500,/b:404,",
			func(s *registry.Switches) { s.LimitedURLs = map[string]int{"/a": 500, "/b": 404} }, ""},
		{"limitedUrlMap", "", func(*registry.Switches) {}, ""},
		{"limitedUrlMap", "/a", nil, "invalid input for limited urls"},
		{"limitedUrlMap", "/a:x", nil, `For input string: "x"`},
		{"limitedUrlMap", ":1", nil, "url can not be empty, url: "},
		{"limitedUrlMap", "/a:0", nil, "illegal normal status code: 0, must be between 200 and 599"},
		{"pushCacheMillis", "9999", nil, "min cache time for http or tcp is too small(<10000)"},
	} {
		got, want := registry.DefaultSwitches(), registry.DefaultSwitches()
		err := switchEntries[test.entry](&got, test.value)
		if test.turned == nil {
			require.EqualError(t, err, test.refused, test.entry)
		} else {
			require.NoError(t, err, test.entry)
			test.turned(&want)
		}
		require.Equal(t, want, got, "%s=%s", test.entry, test.value)
	}
}

// Two switches close all or part of version 1 of the naming API. They stay reachable, so that it can be reopened.
func TestClosingSwitches(t *testing.T) {
	n := newNodeOf(t, registry.Nacos2)
	const list, switches = "/nacos/v1/ns/instance/list", "/nacos/v1/ns/operator/switches"
	turn := func(entry, value string, want int) {
		status, body := n.ask(t, "PUT", switches, "entry="+entry, "value="+value)
		require.Equal(t, want, status, body)
	}
	requires := func(method, path string, want int) {
		status, body := n.ask(t, method, path, "serviceName=s", "ip=192.0.2.1", "port=80")
		require.Equal(t, want, status, "%s %s: %s", method, path, body)
	}
	turn("overriddenServerStatus", "SLEEPY", 400)
	turn("overriddenServerStatus", "READ_ONLY", 200)
	requires("GET", list, 200)
	requires("POST", instancePath, 503)
	turn("overriddenServerStatus", "WRITE_ONLY", 200)
	requires("GET", list, 503)
	requires("POST", instancePath, 200)
	turn("overriddenServerStatus", "DOWN", 200)
	requires("POST", instancePath, 503)
	_, body := n.ask(t, "GET", "/nacos/v2/ns/ops/metrics")
	require.Contains(t, body, `"status":"DOWN"`)
	turn("overriddenServerStatus", "null", 200)
	turn("limitedUrlMap", list+":418", 200)
	requires("GET", list, 418)
	requires("POST", instancePath, 200)
}
