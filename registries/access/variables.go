package access

import (
	"slices"
	"strings"

	"muster/model/run"
)

// The registries whose access differs. Any other name stands for the Nacos protocols.
const (
	etcd      = "etcd"
	consul    = "consul"
	nats      = "nats"
	zookeeper = "zookeeper"
	eureka    = "eureka"
	nacos     = "nacos"
)

// setting is one thing that a variable can set.
type setting int

const (
	useTLS setting = iota
	grpcTLS
	handshakeFirst
	authority
	authorityFolder
	certificate
	key
	serverName
	skipVerify
	user
	password
	sasl
	token
	tokenFile
	credentials
	nkey
	namespace
	partition
	settings // their number
)

// variable is an environment variable that sets a setting.
type variable struct {
	name    string
	setting setting
	// negated is set if true turns the setting off. paired is set if the value may be NAME:PASSWORD.
	negated, paired bool
	value           string
}

// own lists the variables that only one registry has. They take precedence over common. The names without MUSTER_ come
// from etcdctl, consul and nats.
var own = map[string][]variable{
	etcd: {
		{name: "ETCDCTL_INSECURE_TRANSPORT", setting: useTLS, negated: true},
		{name: "ETCDCTL_CACERT", setting: authority},
		{name: "ETCDCTL_CERT", setting: certificate},
		{name: "ETCDCTL_KEY", setting: key},
		{name: "ETCDCTL_INSECURE_SKIP_TLS_VERIFY", setting: skipVerify},
		{name: "ETCDCTL_USER", setting: user, paired: true},
		{name: "ETCDCTL_PASSWORD", setting: password},
	},
	consul: {
		{name: "CONSUL_HTTP_SSL", setting: useTLS},
		{name: "CONSUL_CACERT", setting: authority},
		{name: "CONSUL_CAPATH", setting: authorityFolder},
		{name: "CONSUL_CLIENT_CERT", setting: certificate},
		{name: "CONSUL_CLIENT_KEY", setting: key},
		{name: "CONSUL_TLS_SERVER_NAME", setting: serverName},
		{name: "CONSUL_HTTP_SSL_VERIFY", setting: skipVerify, negated: true},
		{name: "CONSUL_HTTP_AUTH", setting: user, paired: true},
		{name: "CONSUL_HTTP_TOKEN", setting: token},
		{name: "CONSUL_HTTP_TOKEN_FILE", setting: tokenFile},
		{name: "CONSUL_NAMESPACE", setting: namespace},
		{name: "CONSUL_PARTITION", setting: partition},
		{name: "MUSTER_TOKEN", setting: token},
	},
	nats: {
		{name: "NATS_CA", setting: authority},
		{name: "NATS_CERT", setting: certificate},
		{name: "NATS_KEY", setting: key},
		{name: "NATS_USER", setting: user},
		{name: "NATS_PASSWORD", setting: password},
		{name: "NATS_TOKEN", setting: token},
		{name: "NATS_CREDS", setting: credentials},
		{name: "NATS_NKEY", setting: nkey},
		{name: "MUSTER_TOKEN", setting: token},
		{name: "MUSTER_TLS_FIRST", setting: handshakeFirst},
	},
	zookeeper: {{name: "MUSTER_SASL", setting: sasl}},
	eureka:    {{name: "MUSTER_TOKEN", setting: token}},
	nacos:     {{name: "MUSTER_GRPC_TLS", setting: grpcTLS}},
}

// common lists the variables that every registry has.
var common = []variable{
	{name: "MUSTER_CACERT", setting: authority},
	{name: "MUSTER_CERT", setting: certificate},
	{name: "MUSTER_KEY", setting: key},
	{name: "MUSTER_TLS_SERVER_NAME", setting: serverName},
	{name: "MUSTER_TLS_SKIP_VERIFY", setting: skipVerify},
	{name: run.EnvUsername, setting: user},
	{name: run.EnvPassword, setting: password},
}

// family returns the key in own for a driver's name, such as eureka for eureka-preserving.
func family(registry string) string {
	if name, _, _ := strings.Cut(registry, "-"); own[name] != nil {
		return name
	}
	return nacos
}

// variables returns a registry's variables, in order of precedence.
func variables(registry string) []variable { return slices.Concat(own[registry], common) }

// name returns the variable that set a setting, or else the one that the user should set.
func (a Access) name(s setting) string {
	if a.given[s].name != "" {
		return a.given[s].name
	}
	all := variables(a.registry)
	return all[slices.IndexFunc(all, func(v variable) bool { return v.setting == s })].name
}

// Environment returns the NAME=VALUE entries from which [Read] gets the same Access in another process.
func (a Access) Environment() []string {
	var entries []string
	for _, v := range a.given {
		if v.name != "" {
			entries = append(entries, v.name+"="+v.value)
		}
	}
	return entries
}

// Without returns an environment without the variables of any registry. The user's credentials are for the user's
// cluster, so the programs that muster starts must not inherit them.
func Without(environment []string) []string {
	private := map[string]bool{}
	for registry := range own {
		for _, v := range variables(registry) {
			private[v.name] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(environment), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return private[name]
	})
}
