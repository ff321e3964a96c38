package httpapi

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/nodes/registry"
)

// send sends a request verbatim and returns status and body.
func (n testNode) send(t *testing.T, method, target, contentType, body string) (int, string) {
	connection, err := net.Dial("tcp", n.address)
	require.NoError(t, err)
	defer connection.Close()
	_, err = fmt.Fprintf(connection,
		"%s %s HTTP/1.1\r\nHost: node\r\nConnection: close\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s",
		method, target, contentType, len(body), body)
	require.NoError(t, err)
	response, err := http.ReadResponse(bufio.NewReader(connection), nil)
	require.NoError(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return response.StatusCode, string(text)
}

const formMedia = "application/x-www-form-urlencoded"

// Queries and forms are decoded as Tomcat decodes them.
func TestParameters(t *testing.T) {
	for given, want := range map[string]string{
		"metadata=path=/usr;/bin":           `{"path":"/usr;/bin"}`,
		"metadata=a%3D1;":                   `{"a":"1;"}`,
		"metadata=a=1+2":                    `{"a":"1 2"}`,
		"metadata=a=1%2B2":                  `{"a":"1+2"}`,
		"metadata=a=100%":                   `{}`,
		"metadata=a=%zz&weight=3":           `{}`,
		"=x&&metadata=a=%C3%BC&=":           `{"a":"ü"}`,
		"metadata=a=%FC":                    `{"a":"\ufffd"}`,
		"metadata=a=%26":                    `{"a":"&"}`,
		"metadata&weight=1":                 `{}`,
		"metadata=":                         `{}`,
		"metadata=a=1&metadata=a=1":         `{"a":"1"}`,
		"METADATA=a=2&metadata=a=1&Weight=": `{"a":"1"}`,
	} {
		for _, in := range []string{"query", "form"} {
			n := newNodeOf(t, registry.Nacos2)
			target, body := instancePath+"?", "serviceName=s;1&ip=192.0.2.1&port=80&"+given
			if in == "query" {
				target, body = target+body, ""
			}
			status, answer := n.send(t, "POST", target, formMedia, body)
			require.Equal(t, 200, status, "%s in a %s: %s", given, in, answer)
			_, answer = n.send(t, "GET", instancePath+"?serviceName=s;1&ip=192.0.2.1&port=80", "", "")
			require.Contains(t, strings.ReplaceAll(answer, "\ufffd", `\ufffd`), `"metadata":`+want,
				"%s in a %s", given, in)
		}
	}
}

// An empty parameter counts as absent.
func TestEmptyParameters(t *testing.T) {
	for _, profile := range []registry.Profile{registry.Nacos1, registry.Nacos2} {
		n := newNodeOf(t, profile)
		for _, request := range [][]string{
			{"POST", "/nacos/v1/ns/service", "serviceName=s", "protectThreshold=", "namespaceId=", "groupName=",
				"metadata=", "selector="},
			{"POST", instancePath, "serviceName=s", "ip=192.0.2.1", "port=80", "weight=", "ephemeral=false", "enabled=",
				"clusterName=", "namespaceId="},
			{"GET", "/nacos/v1/ns/instance/list", "serviceName=s", "udpPort=", "clusters=", "healthyOnly="},
			{"GET", "/nacos/v1/ns/service/subscribers", "serviceName=s", "pageNo=", "pageSize=", "aggregation="},
		} {
			status, body := n.ask(t, request[0], request[1], request[2:]...)
			require.Equal(t, 200, status, "%v: %s", request, body)
		}
		_, body := n.ask(t, "GET", instancePath, "serviceName=s", "ip=192.0.2.1", "port=80")
		require.Contains(t, body, `"clusterName":"DEFAULT","weight":1.0`)
	}
}

// A form that Spring parses instead of Tomcat must be well-formed. A form may be in Latin-1. The query takes precedence
// over the form.
func TestForms(t *testing.T) {
	n := newNodeOf(t, registry.Nacos2)
	const query = instancePath + "?serviceName=s&ip=192.0.2.1&port="
	status, answer := n.send(t, "PUT", query+"80", formMedia, "metadata=discount=50%")
	require.Equal(t, 500, status)
	require.Contains(t, answer, "Param 'metadata' is illegal, it has an invalid percent escape: "+
		"write a literal percent sign as %25")
	status, answer = n.send(t, "POST", query+"81", formMedia+"; charset=ISO-8859-1", "port=82&metadata=a=%FC\xe4")
	require.Equal(t, 200, status, answer)
	_, answer = n.send(t, "GET", query+"81", "", "")
	require.Contains(t, answer, `"metadata":{"a":"üä"}`)
}

// Tomcat rejects malformed request lines.
func TestRequestLines(t *testing.T) {
	n := newNodeOf(t, registry.Nacos2)
	for target, want := range map[string]int{
		"/nacos/v1/ns/instance/list?serviceName=é":      400,
		"/nacos/v1/ns/instance/list?serviceName=%C3%A9": 200,
		"/nacos/v1/ns/instance/list?serviceName={a}":    400,
		"/nacos/v1/ns/instance/list?serviceName=[a]":    400,
		"/nacos/v1/ns/instance/list?serviceName=a#b":    400,
		"/nacos/v1/ns/instance/list?serviceName=a'b":    200,
		"/nacos/v1/ns%2Finstance/list?serviceName=a":    400,
		"/nacos/é": 400,
	} {
		status, answer := n.send(t, "GET", target, "", "")
		require.Equal(t, want, status, "%s: %s", target, answer)
	}
}
