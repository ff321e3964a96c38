package access_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/registries/access"
)

// getenv looks names up in NAME=VALUE entries.
func getenv(entries ...string) func(string) string {
	return func(name string) string {
		for _, entry := range entries {
			if value, found := strings.CutPrefix(entry, name+"="); found {
				return value
			}
		}
		return ""
	}
}

func TestRead(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	require.NoError(t, os.WriteFile(file, []byte("filed\n"), 0o600))
	describe := func(a access.Access) string {
		return fmt.Sprintf("%s %v %s|%s|%s", a.Scheme(), a.GRPC != nil, a.Username, a.Password, a.Token)
	}
	for _, c := range []struct{ registry, addresses, environment, want string }{
		{"", "a:1", "", "http false ||"},
		{"", "https://a", "", "https true ||"},
		{"", "a:1", "MUSTER_PASSWORD=p", "http false ||"},
		{"r-nacos", "a:1", "MUSTER_USERNAME=u MUSTER_PASSWORD=p ETCDCTL_USER=e:f MUSTER_TOKEN=t", "http false u|p|"},
		{"", "a:1", "MUSTER_TLS_SERVER_NAME=b", "https true ||"},
		{"", "http://a:1", "MUSTER_CACERT=unread", "http false ||"},
		{"", "http://a:1", "MUSTER_GRPC_TLS=true", "http true ||"},
		{"", "https://a:1", "MUSTER_GRPC_TLS=false", "https false ||"},
		{"etcd", "a:1", "ETCDCTL_USER=u:p:q MUSTER_USERNAME=x MUSTER_PASSWORD=y", "http false u|p:q|"},
		{"etcd", "a:1", "ETCDCTL_USER=u:v ETCDCTL_PASSWORD=p", "http false u:v|p|"},
		{"etcd", "a:1", "ETCDCTL_USER=u MUSTER_PASSWORD=p CONSUL_HTTP_SSL=true", "http false u|p|"},
		{"etcd", "x:y%2Cz@a:1", "ETCDCTL_USER=u:p ETCDCTL_PASSWORD=q", "http false x|y,z|"},
		{"etcd", "a:1", "ETCDCTL_INSECURE_TRANSPORT=false", "https true ||"},
		{"consul", "http://a:1", "CONSUL_HTTP_SSL=1 CONSUL_HTTP_AUTH=u:p CONSUL_HTTP_TOKEN=t", "https true u|p|t"},
		{"consul", "a:1", "CONSUL_HTTP_SSL_VERIFY=true CONSUL_HTTP_TOKEN=t CONSUL_HTTP_TOKEN_FILE=" + file,
			"http false ||filed"},
		{"nats", "nats://a:1", "NATS_USER=t", "http false ||t"},
		{"nats", "tls://t@a:1", "", "https true ||t"},
		{"eureka-preserving", "a:1", "MUSTER_TOKEN=t", "http false ||t"},

		{"etcd", "a:1", "ETCDCTL_USER=u", "the user u has no password; set ETCDCTL_PASSWORD"},
		{"consul", "a:1", "CONSUL_HTTP_SSL=yes", `CONSUL_HTTP_SSL must be true or false, got "yes"`},
		{"zookeeper", "a:1", "MUSTER_SASL=true", "MUSTER_SASL needs MUSTER_USERNAME and MUSTER_PASSWORD"},
		{"nats", "a:1", "NATS_NKEY=SUASEED",
			"NATS_NKEY: cannot read the file that it names: no such file or directory"},
	} {
		nodes, err := access.ParseAddresses(c.addresses)
		require.NoError(t, err, c)
		a, err := access.Read(c.registry, nodes, getenv(strings.Fields(c.environment)...))
		if err != nil {
			require.EqualError(t, err, c.want, c)
			continue
		}
		require.Equal(t, c.want, describe(a), c)
		again, err := access.Read(c.registry, access.Addresses{Scheme: a.Scheme()}, getenv(a.Environment()...))
		require.NoError(t, err, c)
		require.Equal(t, c.want, describe(again), "in the workload: %v", c)
		require.Equal(t, []string{"HOME=/"}, access.Without(append(a.Environment(), "HOME=/")), c)
	}
}

// No list of addresses brings its password into a URL or an error.
func FuzzParseAddresses(f *testing.F) {
	for _, seed := range [][2]string{
		{"http://u:", "@a:1"}, {"u:", ",x@a:1"}, {"u:1,", "@a:1,a:1"}, {"https://u:", "%zz@a"}, {"u:1/", "@a:1"},
		{"u:1#", "@a:1"}, {"nats://", "@a:1,nats://v@b:1"}, {"http://u:", "@a:1,https://b:1"}, {"ftp://u:", "@a:1"},
	} {
		f.Add(seed[0], seed[1])
	}
	f.Fuzz(func(t *testing.T, before, after string) {
		const secret = "Zq7secret"
		login, _, found := strings.Cut(after, "@")
		nodes, err := access.ParseAddresses(before + secret + after)
		if found && !strings.Contains(before, "@") && !strings.Contains(login, ":") &&
			!strings.Contains(before+after, secret) {
			require.NotContains(t, fmt.Sprint(nodes.URLs("http"), err), secret)
		}
	})
}

func TestSecretsAreRedacted(t *testing.T) {
	a, err := access.Read("consul", access.Addresses{},
		getenv(`CONSUL_HTTP_AUTH=shop:a "b"&c`, "CONSUL_HTTP_TOKEN=t0ken"))
	require.NoError(t, err)
	request := httptest.NewRequest("GET", "/", nil)
	require.NoError(t, a.Authorize(request))
	for text, want := range map[string]string{
		fmt.Sprint(request.Header):               "map[Authorization:[Basic [redacted]] X-Consul-Token:[[redacted]]]",
		`"a \"b\"&c" password=a+%22b%22%26c`:     `"[redacted]" password=[redacted]`,
		"/list?accessToken=4f.x-y&serviceName=a": "/list?[redacted]&serviceName=a",
		"bad eyJhbGciOiJIUzI1NiJ9.e30.c2ln: old": "bad [redacted]: old",
		"shop: connection refused":               "shop: connection refused",
	} {
		require.Equal(t, want, a.Redactor()(text))
	}
	require.NotContains(t, fmt.Sprintf("%v %+v %#v", a, a, struct{ A access.Access }{a}), "t0ken")
}
