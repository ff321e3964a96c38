package api

import (
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func always() bool { return true }

func TestReword(t *testing.T) {
	const usual = "ip=a&weight=1&enabled=true&ephemeral=true&clusterName=DEFAULT&namespaceId=public"
	for _, c := range []struct{ route, before, after string }{
		{"POST /v1/ns/instance", usual, "ip=a"},
		{"POST /v1/ns/instance", "weight=2&enabled=false", "weight=2&enabled=false"},
		{"PATCH /v1/ns/instance", usual, "ip=a&weight=1&enabled=true"},
		{"POST /v1/ns/instance", "serviceName=g@@s", "serviceName=s&groupName=g"},
		{"POST /v1/ns/instance", "serviceName=DEFAULT_GROUP@@s", "serviceName=s"},
		{"POST /v1/ns/instance", `metadata={"b":"2","a":"1"}`, "metadata=a=1,b=2"},
		{"POST /v1/ns/instance", `metadata={"a":"1,2"}`, `metadata={"a":"1,2"}`},
		{"POST /v1/ns/instance", `metadata={"a":"1\n"}`, `metadata={"a":"1\n"}`},
		{"POST /v1/ns/instance", `metadata={"null":"1"}`, `metadata={"null":"1"}`},
		{"POST /v2/ns/service", "ephemeral=true", "ephemeral=true"},
		{"POST /v2/ns/service", "ephemeral=false", ""},
		{"GET /v2/ns/instance/list", "clusterName=DEFAULT", "clusterName=DEFAULT"},
		{"GET /elsewhere", usual, usual},
	} {
		method, path, _ := strings.Cut(c.route, " ")
		parse := func(query string) url.Values {
			values, err := url.ParseQuery(query)
			require.NoError(t, err)
			return values
		}
		parameters := parse(c.before)
		Reword(method, "/nacos"+path, parameters, func() bool { return false })
		require.Equal(t, parse(c.before), parameters, c)
		Reword(method, "/nacos"+path, parameters, always)
		require.Equal(t, parse(c.after), parameters, c)
	}
}

func TestRewordJSON(t *testing.T) {
	for before, after := range map[string]string{
		`{"ip":"a","weight":1,"healthy":true,"metadata":{}}`: `{"ip":"a"}`,
		`{"ip":"a","weight":1.5,"healthy":false}`:            `{"ip":"a","weight":1.5,"healthy":false}`,
		`[{"ip":"a","weight":10},{"ip":"b","weight":1}]`:     `[{"ip":"a","weight":10},{"ip":"b"}]`,
	} {
		require.Equal(t, after, string(RewordJSON([]byte(before), always)))
	}
}
