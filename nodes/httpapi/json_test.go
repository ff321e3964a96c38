package httpapi

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/nodes/registry"
)

// newNodeOf starts a server of a profile.
func newNodeOf(t *testing.T, profile registry.Profile) testNode {
	return newNode(t, func(o *Options) { *o = optionsFor(o.Self, profile, io.Discard) })
}

// Heartbeats are accepted as the SDKs for Python (0.1) and Node (2.6) send them: with numbers and booleans as strings,
// and vice versa.
func TestLenientHeartbeats(t *testing.T) {
	const v1, v2 = "/nacos/v1/ns/instance/beat", "/nacos/v2/ns/instance/beat"
	for _, generation := range []struct {
		profile registry.Profile
		paths   []string
	}{{registry.Nacos1, []string{v1}}, {registry.Nacos2, []string{v1, v2}}} {
		for _, path := range generation.paths {
			for _, beat := range []string{
				`{"ip":"192.0.2.1","port":80,"weight":2.0,"cluster":"7","ephemeral":true,"metadata":{"a":"1",` +
					`"b":"true"}}`,
				`{"ip":"192.0.2.1","port":"80","weight":"2","cluster":7,"ephemeral":"true","metadata":{"a":1,` +
					`"b":true,"c":null}}`,
				`{"ip":"192.0.2.1","port":80.0,"weight":" 2.0 ","cluster":7,"ephemeral":1,"scheduled":false,` +
					`"metadata":{"a":"1","b":true}}`,
			} {
				n := newNodeOf(t, generation.profile)
				status, body := n.ask(t, "PUT", path, "serviceName=g@@orders", "beat="+beat)
				require.Equal(t, 200, status, "%s: %s", beat, body)
				require.Contains(t, body, `"code":10200`, beat)
				status, body = n.ask(t, "PUT", path, "serviceName=g@@orders", "beat="+beat)
				require.Equal(t, 200, status, "%s: %s", beat, body)
				_, body = n.ask(t, "GET", instancePath, "serviceName=g@@orders", "ip=192.0.2.1", "port=80",
					"clusterName=7")
				require.JSONEq(t,
					`{"service":"g@@orders","ip":"192.0.2.1","port":80,"clusterName":"7","weight":2.0,"healthy":true,`+
						`"instanceId":"192.0.2.1#80#7#g@@orders","metadata":{"a":"1","b":"true"}}`, body, beat)
			}
		}
	}
}

// Invalid JSON is rejected with a message that says what is expected.
func TestBrokenJSON(t *testing.T) {
	n := newNodeOf(t, registry.Nacos2)
	for _, test := range []struct{ method, path, parameter, want string }{
		{"PUT", "/nacos/v1/ns/instance/beat", `beat={"ip":"192.0.2.1","port":"http"}`,
			`Param 'beat' is illegal, port: must be a 32-bit integer, got \"http\"`},
		{"PUT", "/nacos/v2/ns/instance/beat", `beat={"ip":`,
			`Param 'beat' is illegal, invalid JSON: unexpected end of input`},
		{"PUT", "/nacos/v1/ns/instance/metadata/batch", `instances=[{"port":{}}]`,
			`Param 'instances' is illegal, element 1: port: must be a 32-bit integer, got {}`},
		{"POST", "/nacos/v1/ns/instance", `metadata={"a":{"b":"c=d"}}`,
			`metadata format incorrect:{\"a\":{\"b\":\"c=d\"}}`},
	} {
		status, body := n.ask(t, test.method, test.path, "serviceName=g@@orders", "ip=192.0.2.1", "port=80",
			test.parameter)
		require.Equal(t, 500, status, body)
		require.Contains(t, body, test.want)
	}
}

// The instances of a batch are parsed just as leniently.
func TestLooseBatch(t *testing.T) {
	for _, profile := range []registry.Profile{registry.Nacos1, registry.Nacos2} {
		n := newNodeOf(t, profile)
		status, body := n.ask(t, "POST", instancePath, "serviceName=orders", "ip=192.0.2.1", "port=80", "clusterName=7")
		require.Equal(t, 200, status, body)
		status, body = n.ask(t, "PUT", instancePath+"/metadata/batch", "serviceName=orders",
			"consistencyType=ephemeral",
			`instances=[{"ip":"192.0.2.1","port":"80","clusterName":7,"ephemeral":"true"}]`, `metadata={"zone":1}`)
		require.Equal(t, 200, status, body)
		require.JSONEq(t, `{"updated":["192.0.2.1:80:unknown:7:ephemeral"]}`, body)
	}
}
