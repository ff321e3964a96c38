package main

import (
	"context"
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nkeys"
	"github.com/stretchr/testify/require"

	"muster/internal/runner/system/open"
	"muster/internal/runner/target"
	"muster/model"
	"muster/model/testing/tlstest"
	"muster/registries"
	"muster/registries/access"
	"muster/registries/cluster"
	"muster/registries/known"
	"muster/scenarios"
)

// released is one node of a released registry, with mutual TLS.
type released struct {
	secured
	identities
	registries.Registry
	member   registries.Member
	workload string
	// change adapts the driver's command. data is the node's folder.
	change func(command *registries.Command, data string)
}

// newReleased places a node, and puts its certificates into the named variables.
func newReleased(t *testing.T, name, authorityName, certName, keyName string) *released {
	registry, _, err := known.Find(name)
	require.NoError(t, err)
	if registry.Facts().Java {
		needJava(t)
	}
	members, err := cluster.Place(registry.Facts(), 1, fmt.Sprintf("127.%d.%d", 1+rand.IntN(254), rand.IntN(256)))
	require.NoError(t, err)
	i := newIdentities(t, members[0].Host, authorityName, certName, keyName)
	return &released{
		secured:    secured{registry: name, address: members[0].Address(0), protocol: model.HTTP, key: i.client.Key},
		identities: i, Registry: registry, member: members[0], workload: livePrograms(t).Workload,
	}
}

func (r *released) Command(fetched string, members []registries.Member, self int,
	data string) (registries.Command, error) {
	command, err := r.Registry.Command(fetched, members, self, data)
	if err == nil {
		r.change(&command, data)
	}
	return command, err
}

// access returns what the environment gives.
func (r *released) access(t *testing.T) access.Access {
	parsed, err := target.Parse(r.registry, r.address, scenarios.Login{})
	require.NoError(t, err)
	return parsed.Access
}

// start starts the node, and polls it until it is ready.
func (r *released) start(t *testing.T, change func(command *registries.Command, data string)) {
	release, err := open.Fetch(t.Context(), r.Registry, r.Facts().Versions[0], t.Output())
	require.NoError(t, err)
	r.change, r.member.Access = change, r.access(t)
	started, err := cluster.Start(t.Context(), r, release.Fetched, []registries.Member{r.member})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, started.Close()) })
}

// administer sends a request with the access that the node was started with.
func (r *released) administer(t *testing.T, method, path, body string) {
	require.NoError(t, r.member.AskJSON(t.Context(), new(net.Dialer).DialContext, 0, method, path, body, nil))
}

// requireLeads polls the node with the access that the environment gives.
func (r *released) requireLeads(t *testing.T, a access.Access) {
	member := r.member
	member.Access = a
	state, err := r.Ask(t.Context(), new(net.Dialer).DialContext, member)
	require.NoError(t, err)
	require.True(t, state.Serves && state.Leads, "%+v", state)
}

// withTLS adds the mistakes that every server with mutual TLS must refuse.
func withTLS(certName, keyName string, mistakes map[string]mistake) map[string]mistake {
	mistakes["plain text"] = mistake{"http://", nil, "expects TLS"}
	mistakes["no certificate"] = mistake{"", variables{certName: "", keyName: ""}, "requires a client certificate"}
	return mistakes
}

func TestSecureEtcd(t *testing.T) {
	if ranInBackground(t, "it fetches and starts etcd") {
		return
	}
	r := newReleased(t, "etcd", "ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY")
	r.start(t, func(command *registries.Command, _ string) {
		for i, argument := range command.Arguments {
			command.Arguments[i] = strings.Replace(argument, "http://"+r.address, "https://"+r.address, 1)
		}
		// Tokens expire during the run.
		command.Arguments = append(command.Arguments, "--cert-file", r.server.Cert, "--key-file", r.server.Key,
			"--client-cert-auth", "--trusted-ca-file", r.authority.Cert, "--bcrypt-cost", "4",
			"--auth-token", "jwt,sign-method=HS256,ttl=2s,priv-key="+r.server.Key)
	})
	encode := base64.StdEncoding.EncodeToString
	for _, step := range [][2]string{
		{"user/add", `{"name": "root", "password": "unused"}`}, {"user/grant", `{"user": "root", "role": "root"}`},
		{"user/add", fmt.Sprintf(`{"name": "shop", "password": %q}`, secretPassword)}, {"role/add", `{"name": "own"}`},
		{"role/grant", fmt.Sprintf(`{"name": "own", "perm": {"permType": "READWRITE", "key": %q, "range_end": %q}}`,
			encode([]byte("muster-")), encode([]byte("muster.")))},
		{"user/grant", `{"user": "shop", "role": "own"}`}, {"enable", "{}"},
	} {
		r.administer(t, http.MethodPost, "/v3/auth/"+step[0], step[1])
	}
	t.Setenv("ETCDCTL_USER", "shop:"+secretPassword)
	r.refuses(t, r.workload, withTLS("ETCDCTL_CERT", "ETCDCTL_KEY", map[string]mistake{
		"a wrong password": {"", variables{"ETCDCTL_USER": "shop:" + secretToken}, "invalid user ID or password"},
		"no login":         {"", variables{"ETCDCTL_USER": ""}, "set ETCDCTL_USER and ETCDCTL_PASSWORD"},
	}))
	r.works(t, "")
	r.requireLeads(t, r.access(t))

	named := r.authority.Issue(t, "shop", time.Hour)
	variables{"ETCDCTL_USER": "", "ETCDCTL_CERT": named.Cert, "ETCDCTL_KEY": named.Key}.set(t)
	r.works(t, "https://")
}

func TestSecureConsul(t *testing.T) {
	if ranInBackground(t, "it fetches and starts Consul") {
		return
	}
	r := newReleased(t, "consul", "CONSUL_CACERT", "CONSUL_CLIENT_CERT", "CONSUL_CLIENT_KEY")
	const management, blind = "aaaaaaaa-1111-4222-8333-000000000001", "aaaaaaaa-1111-4222-8333-000000000002"
	t.Setenv("CONSUL_HTTP_TOKEN", management)
	r.start(t, func(command *registries.Command, _ string) {
		for i, argument := range command.Arguments {
			command.Arguments[i] = strings.Replace(argument, "-http-port", "-https-port", 1)
		}
		command.Arguments = append(command.Arguments, "-http-port=-1", fmt.Sprintf(`-hcl=
			tls { https { ca_file = %q, cert_file = %q, key_file = %q, verify_incoming = true } }
			acl { enabled = true, default_policy = "deny", tokens { initial_management = %q, agent = %[4]q } }`,
			r.authority.Cert, r.server.Cert, r.server.Key, management))
	})
	const services = `service_prefix "muster-" { policy = "write" }`
	for token, rules := range map[string]string{
		blind:       services,
		secretToken: services + ` node_prefix "" { policy = "read" } agent_prefix "" { policy = "read" }`,
	} {
		r.administer(t, http.MethodPut, "/v1/acl/policy", fmt.Sprintf(`{"Name": %q, "Rules": %q}`, token[:3], rules))
		r.administer(t, http.MethodPut, "/v1/acl/token",
			fmt.Sprintf(`{"SecretID": %q, "Policies": [{"Name": %q}]}`, token, token[:3]))
	}
	variables{"CONSUL_HTTP_TOKEN": "", "CONSUL_HTTP_TOKEN_FILE": tlstest.File(t, secretToken+"\n")}.set(t)
	token := func(token string) variables {
		return variables{"CONSUL_HTTP_TOKEN_FILE": "", "CONSUL_HTTP_TOKEN": token}
	}
	r.refuses(t, r.workload, withTLS("CONSUL_CLIENT_CERT", "CONSUL_CLIENT_KEY", map[string]mistake{
		"no token":               {"", token(""), "set CONSUL_HTTP_TOKEN"},
		"a wrong token":          {"", token("unknown"), "check the login (CONSUL_HTTP_TOKEN)"},
		"no right to read nodes": {"", token(blind), "the token may not read all instances"},
	}))
	r.works(t, "")
	r.requireLeads(t, r.access(t))
}

func TestSecureNATS(t *testing.T) {
	if ranInBackground(t, "it fetches and starts NATS") {
		return
	}
	key := func(pair nkeys.KeyPair, err error) (_ nkeys.KeyPair, public string) {
		require.NoError(t, err)
		public, err = pair.PublicKey()
		require.NoError(t, err)
		return pair, public
	}
	sign := func(claims jwt.Claims, by nkeys.KeyPair) string {
		token, err := claims.Encode(by)
		require.NoError(t, err)
		return token
	}
	operator, operatorID := key(nkeys.CreateOperator())
	account, accountID := key(nkeys.CreateAccount())
	_, systemID := key(nkeys.CreateAccount())
	user, userID := key(nkeys.CreateUser())
	seed, err := user.Seed()
	require.NoError(t, err)
	ours := jwt.NewAccountClaims(accountID)
	ours.Limits.JetStreamLimits = jwt.JetStreamLimits{MemoryStorage: -1, DiskStorage: -1, Streams: -1, Consumer: -1}
	credentials, err := jwt.FormatUserConfig(sign(jwt.NewUserClaims(userID), account), seed)
	require.NoError(t, err)

	for name, c := range map[string]struct {
		tls, settings string
		login         variables
		mistakes      map[string]mistake
	}{
		"user": {"", fmt.Sprintf(`authorization { users: [{user: shop, password: %q}, {user: guest, password: %[1]q,
			permissions: {publish: {deny: "$KV.>"}}}] }`, secretPassword),
			variables{"NATS_USER": "shop", "NATS_PASSWORD": secretPassword}, map[string]mistake{
				"a wrong password":  {"", variables{"NATS_PASSWORD": secretToken}, "Authorization Violation; check"},
				"no right to write": {"", variables{"NATS_USER": "guest"}, "Permissions Violation"},
			}},
		"token and handshake first": {"handshake_first: true", fmt.Sprintf("authorization { token: %q }", secretToken),
			variables{"NATS_TOKEN": secretToken, "MUSTER_TLS_FIRST": "true"}, map[string]mistake{
				"greeting first": {"", variables{"MUSTER_TLS_FIRST": ""}, "set MUSTER_TLS_FIRST=true"},
			}},
		"nkey": {"", fmt.Sprintf("authorization { users: [{nkey: %s}] }", userID),
			variables{"NATS_NKEY": tlstest.File(t, string(seed))}, map[string]mistake{
				"no seed": {"", variables{"NATS_NKEY": tlstest.File(t, "text")}, "NATS_NKEY must name a file with"},
			}},
		"credentials": {"", fmt.Sprintf(
			"operator: %q\nsystem_account: %s\nresolver: MEMORY\nresolver_preload { %[2]s: %q, %s: %q }",
			sign(jwt.NewOperatorClaims(operatorID), operator), systemID, sign(jwt.NewAccountClaims(systemID), operator),
			accountID, sign(ours, operator)),
			variables{"NATS_CREDS": tlstest.File(t, string(credentials))}, map[string]mistake{
				"no login": {"", variables{"NATS_CREDS": ""}, "NATS_CREDS or NATS_NKEY"},
				"no credentials": {"", variables{"NATS_CREDS": tlstest.File(t, "text")},
					"check the login (NATS_CREDS)"},
			}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReleased(t, "nats", "NATS_CA", "NATS_CERT", "NATS_KEY")
			c.login.set(t)
			r.start(t, func(command *registries.Command, data string) {
				command.Files[data+".conf"] += fmt.Sprintf(
					"tls { ca_file: %q, cert_file: %q, key_file: %q, verify: true\n%s\n}\n%s\n",
					r.authority.Cert, r.server.Cert, r.server.Key, c.tls, c.settings)
			})
			r.refuses(t, r.workload, withTLS("NATS_CERT", "NATS_KEY", c.mistakes))
			r.works(t, "nats://")
		})
	}
}

func TestSecureZooKeeper(t *testing.T) {
	if ranInBackground(t, "it fetches and starts ZooKeeper") {
		return
	}
	for _, scheme := range []string{"sasl", "digest"} {
		t.Run(scheme, func(t *testing.T) {
			r := newReleased(t, "zookeeper", "MUSTER_CACERT", "MUSTER_CERT", "MUSTER_KEY")
			variables{
				"MUSTER_USERNAME": "shop", "MUSTER_PASSWORD": secretPassword, "MUSTER_SASL": fmt.Sprint(
					scheme == "sasl"),
			}.set(t)
			users := tlstest.File(t, fmt.Sprintf(
				"Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_shop=%q; };",
				secretPassword))
			r.start(t, func(command *registries.Command, data string) {
				file := filepath.Join(data, "zoo.cfg")
				text, err := os.ReadFile(file)
				require.NoError(t, err)
				command.Files = map[string]string{file: strings.ReplaceAll(string(text), "clientPort",
					"secureClientPort") +
					fmt.Sprintf("serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory\n"+
						"ssl.keyStore.location=%s\nssl.trustStore.location=%s\nssl.clientHostnameVerification=false\n"+
						"authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider\n"+
						"enforce.auth.enabled=true\nenforce.auth.schemes=%s\nfips-mode=false\n",
						r.server.Both, r.authority.Cert, scheme)}
				command.Arguments = slices.Insert(command.Arguments, 1, "-Djava.security.auth.login.config="+users,
					"-Dzookeeper.ssl.hostnameVerification=false")
			})
			mistakes := map[string]mistake{
				"no login": {"", variables{"MUSTER_USERNAME": "", "MUSTER_SASL": ""}, "the server requires a login"},
			}
			if scheme == "sasl" {
				mistakes["a wrong password"] = mistake{"", variables{"MUSTER_PASSWORD": secretToken}, "login of shop"}
			}
			r.refuses(t, r.workload, withTLS("MUSTER_CERT", "MUSTER_KEY", mistakes))
			r.works(t, "")
			r.requireLeads(t, r.access(t))
		})
	}
}

// The fetched server has no login. TestEurekaWithALogin covers that.
func TestSecureEureka(t *testing.T) {
	if ranInBackground(t, "it fetches and starts Eureka") {
		return
	}
	r := newReleased(t, "eureka", "MUSTER_CACERT", "MUSTER_CERT", "MUSTER_KEY")
	r.start(t, func(command *registries.Command, _ string) {
		command.Arguments = append(command.Arguments, "--server.ssl.certificate="+r.server.Cert,
			"--server.ssl.certificate-private-key="+r.server.Key, "--server.ssl.trust-certificate="+r.authority.Cert,
			"--server.ssl.client-auth=need", "--eureka.client.register-with-eureka=false",
			"--eureka.client.fetch-registry=false", "--eureka.server.registry-sync-retries=0",
			"--eureka.server.wait-time-in-ms-when-sync-empty=0")
	})
	r.refuses(t, r.workload, withTLS("MUSTER_CERT", "MUSTER_KEY", map[string]mistake{}))
	r.works(t, "")
}

// Nacos has its own TLS on the gRPC port only.
func TestSecureNacos(t *testing.T) {
	if ranInBackground(t, "it fetches and starts Nacos") {
		return
	}
	r := newReleased(t, "nacos", "MUSTER_CACERT", "MUSTER_CERT", "MUSTER_KEY")
	r.registry, r.protocol, r.address = "", model.GRPC, "http://"+r.address
	r.Registry = withoutRole{r.Registry}
	r.patience = 12 * time.Second // on a busy host, a login alone takes seconds
	r.start(t, func(command *registries.Command, _ string) {
		const rpc, auth = "-Dnacos.remote.server.rpc.tls.", "-Dnacos.core.auth."
		command.Arguments = slices.Insert(command.Arguments, 1, rpc+"enableTls=true", rpc+"compatibility=false",
			rpc+"mutualAuthEnable=true", rpc+"certChainFile=file:"+r.server.Cert,
			rpc+"certPrivateKey=file:"+r.server.Key,
			rpc+"trustCollectionCertFile=file:"+r.authority.Cert, auth+"enabled=true", auth+"caching.enabled=false",
			auth+"server.identity.key=member", auth+"server.identity.value=known",
			auth+"plugin.nacos.token.secret.key="+base64.StdEncoding.EncodeToString(make([]byte, 32)))
	})
	r.administer(t, http.MethodPost, "/nacos/v1/auth/users/admin?password="+secretToken, "")
	variables{"MUSTER_USERNAME": "nacos", "MUSTER_PASSWORD": secretToken, "MUSTER_GRPC_TLS": "true"}.set(t)
	r.refuses(t, r.workload, map[string]mistake{
		"plain text":       {"", variables{"MUSTER_GRPC_TLS": ""}, "set MUSTER_GRPC_TLS=true"},
		"a wrong password": {"", variables{"MUSTER_PASSWORD": "other"}, "rejected the user name or password"},
	})
	r.works(t, "")
	r.protocol = model.HTTP
	r.works(t, "")

	parsed, err := target.Parse("", r.address, scenarios.Login{})
	require.NoError(t, err)
	parsed, err = parsed.Contact(t.Context())
	require.NoError(t, err)
	r.Registry = r.Registry.(withoutRole).Registry
	r.requireLeads(t, parsed.Access)
}

// withoutRole is a Nacos that has no user yet, and so cannot be asked for its role.
type withoutRole struct{ registries.Registry }

func (withoutRole) Ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	var metrics struct{ Status string }
	err := node.AskJSON(ctx, dial, 0, http.MethodGet, "/nacos/v1/ns/operator/metrics", "", &metrics)
	return registries.State{Serves: metrics.Status == "UP"}, err
}
