package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
)

// TestReasonsAreNormalized: errors with one cause get the same text, and errors with different causes do not.
func TestReasonsAreNormalized(t *testing.T) {
	for name, test := range map[string]struct {
		errors []string
		want   string
	}{
		"a failed forward with a truncated answer": {
			[]string{
				`POST /instance: status 500: "{\"timestamp\":\"2026-01-01T00:00:17.012+00:00\",\"status\":500,\"error\":\"Internal Server Error\",\"message\":\"Server failed, caused: Post \\\"http://10.0.0.2:8848/nacos/v1/ns/instance?clusterName=DEFAULT&enabled"…`,
				`POST /instance: status 500: "{\"timestamp\":\"2026-01-01T00:00:21.9+0000\",\"status\":500,\"error\":\"Internal Server Error\",\"message\":\"Server failed, caused: Post \\\"http://10.0.0.13:8848/nacos/v1/ns/instance?clusterName=DEFAULT&en\\"…`,
			},
			"status 500: Server failed, caused: Post …",
		},
		"the same, whole": {
			[]string{
				`PUT /instance: status 500: "{\"message\":\"Server failed, caused: Put \\\"http://10.0.0.2:8848/x\\\": dial tcp 10.0.0.2:8848: i/o timeout;\",\"path\":\"/x\"}"`,
			},
			"status 500: Server failed, caused: Put …: dial tcp …: i/o timeout;",
		},
		"a leader is missing, whatever was asked": {
			[]string{
				`POST /instance: status 500: "caused: no leader is known;"`,
				`DELETE /instance: status 500: "caused: no leader is known;"`,
			},
			"status 500: caused: no leader is known;",
		},
		"another status is another cause": {
			[]string{`POST /instance: status 503: "caused: no leader is known;"`},
			"status 503: caused: no leader is known;",
		},
		"an apostrophe quotes nothing": {
			[]string{
				`GET /instance/list: status 500: "no leader is known; read=local answers from this node's memory, and no other node's"`,
			},
			"status 500: no leader is known; read=local answers from this node's memory, and no other node's",
		},
		"time-outs": {
			[]string{
				"GET /instance/list: no answer within 2s: context deadline exceeded",
				"PUT /instance: no answer within 1m1.5s: context deadline exceeded",
			},
			"no answer within …: context deadline exceeded",
		},
		"addresses": {
			[]string{
				"PUT /instance: read tcp 10.0.0.9:4411->10.0.0.1:8848: read: connection reset by peer",
				"PUT /instance: read tcp [fd00::9]:4411->[fd00::1]:8848: read: connection reset by peer",
				"PUT /instance: read tcp client.local:4411->n2:8848: read: connection reset by peer",
			},
			"read tcp …: read: connection reset by peer",
		},
		"over gRPC": {
			[]string{
				"ServiceQueryRequest: error 500: the leader 10.0.0.3:8848 says: no",
				"ServiceQueryRequest: error 500: the leader 10.0.0.1:8848 says: no",
			},
			"error 500: the leader … says: no",
		},
		"a code that the client knows": {
			[]string{"PUT /instance/beat: the registry does not know this instance (code 20404)"},
			"the registry does not know this instance (code 20404)",
		},
		"services": {
			[]string{
				`PUT /instance: refused with status 400: "service orders not found, DEFAULT_GROUP@@orders, Service{name='orders', revision=3}"`,
				`PUT /instance: refused with status 400: "service orders not found, DEFAULT_GROUP@@bills, Service{name='bills', revision=12}"`,
			},
			"refused with status 400: service … not found, …, Service{name=…, revision=…}",
		},
		"an answer cut off within its last word": {
			[]string{
				`GET /instance/list: status 500: "no linearizable read now: rpc error: read tcp 10.0.0.1:40->10.0.0.2:9848: use of c"…`,
				`GET /instance/list: status 500: "no linearizable read now: rpc error: read tcp 10.0.0.1:4011->10.0.0.12:9848: use of closed ne"…`,
			},
			"status 500: no linearizable read now: rpc error: read tcp …: …",
		},
		"no text at all":         {[]string{""}, "no reason given"},
		"a quote without an end": {[]string{`POST /instance: status 500: "half`}, "status 500: …"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, text := range test.errors {
				o := model.Operation{
					Invoked: model.Record{Service: model.Service{Name: "orders"}}, Completed: model.Record{Error: text},
				}
				require.Equal(t, test.want, NormalizedError(o), text)
			}
		})
	}
	require.Equal(t, "status 404", NormalizedError(model.Operation{Completed: model.Record{Status: 404}}))
}
