package target

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/tlstest"
	"muster/scenarios"
)

// Each mistake with TLS is reported before any build, with the variable to change.
func TestMistakesWithTLS(t *testing.T) {
	authority, foreign := tlstest.NewAuthority(t), tlstest.NewAuthority(t)
	serve := func(as *tlstest.Identity) string {
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		server.Config.ErrorLog = log.New(io.Discard, "", 0)
		t.Cleanup(server.Close)
		if as == nil {
			server.Start()
		} else {
			server.TLS = as.Server(authority)
			server.StartTLS()
		}
		return server.Listener.Addr().String()
	}
	plain, secure := serve(nil), serve(new(authority.Issue(t, "server", time.Hour, "127.0.0.1")))
	named := serve(new(authority.Issue(t, "server", time.Hour, "registry.test")))
	outdated := serve(new(authority.Issue(t, "server", -time.Hour, "127.0.0.1")))
	client, expired := authority.Issue(t, "client", time.Hour), authority.Issue(t, "client", -time.Hour)
	stranger := foreign.Issue(t, "client", time.Hour)
	key, err := os.ReadFile(client.Key)
	require.NoError(t, err)

	type variables map[string]string
	for name, c := range map[string]struct {
		registry, addresses string
		change              variables
		want                string
	}{
		"none":               {"", secure, nil, ""},
		"a name that is set": {"", named, variables{"MUSTER_TLS_SERVER_NAME": "registry.test"}, ""},
		"no verification":    {"", named, variables{"MUSTER_CACERT": "", "MUSTER_TLS_SKIP_VERIFY": "true"}, ""},
		"a folder": {"consul", secure,
			variables{"MUSTER_CACERT": "", "CONSUL_CAPATH": filepath.Dir(authority.Cert)}, ""},

		"no file":          {"", secure, variables{"MUSTER_CACERT": "absent"}, "MUSTER_CACERT: cannot read the file"},
		"an endless file":  {"", secure, variables{"MUSTER_CACERT": "/dev/zero"}, "is larger than 16 MiB"},
		"no PEM":           {"", secure, variables{"MUSTER_CACERT": client.Key}, "holds no certificate in PEM format"},
		"content for path": {"", secure, variables{"MUSTER_KEY": string(key)}, "MUSTER_KEY must be the path of a file"},
		"no key":           {"etcd", secure, variables{"MUSTER_KEY": ""}, "needs both MUSTER_CERT and ETCDCTL_KEY"},
		"another key":      {"", secure, variables{"MUSTER_KEY": stranger.Key}, "must be a certificate and its key"},
		"a passphrase": {"", secure, variables{"MUSTER_KEY": tlstest.File(t, "-----BEGIN ENCRYPTED PRIVATE KEY-----")},
			"MUSTER_KEY: the key has a passphrase"},
		"an expired client": {"", secure, variables{"MUSTER_CERT": expired.Cert, "MUSTER_KEY": expired.Key},
			"MUSTER_CERT: the certificate is valid only from"},
		"another authority": {"etcd", secure, variables{"ETCDCTL_CACERT": foreign.Cert},
			secure + " has a certificate from an unknown authority; set ETCDCTL_CACERT"},
		"another name":      {"", secure + "," + named, nil, named + " has a certificate for another name"},
		"an expired server": {"", outdated, nil, "has an invalid certificate"},
		"no certificate": {"consul", secure, variables{"MUSTER_CERT": "", "MUSTER_KEY": ""},
			"requires a client certificate; set CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY"},
		"a stranger": {"", secure, variables{"MUSTER_CERT": stranger.Cert, "MUSTER_KEY": stranger.Key},
			"rejected the client certificate in MUSTER_CERT"},
		"plain text to TLS": {"", "http://" + secure, nil, "expects TLS; start the addresses with https://"},
		"TLS to plain text": {"", plain, nil, "if it speaks plain text, start the addresses with http://"},
		"both":              {"", "http://" + plain + ",https://" + secure, nil, "give all nodes the same scheme"},
	} {
		t.Run(name, func(t *testing.T) {
			right := variables{"MUSTER_CACERT": authority.Cert, "MUSTER_CERT": client.Cert, "MUSTER_KEY": client.Key}
			for _, set := range []variables{right, c.change} {
				for name, value := range set {
					t.Setenv(name, value)
				}
			}
			cluster, err := Parse(c.registry, c.addresses, scenarios.Login{})
			if err == nil {
				_, err = cluster.Contact(t.Context())
			}
			if c.want == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, c.want)
			require.NotContains(t, err.Error(), strings.Split(string(key), "\n")[1])
		})
	}
}
