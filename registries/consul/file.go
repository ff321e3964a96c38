package consul

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"muster/registries"
	"muster/registries/internal/manual"
)

// file describes the configuration of an agent in server mode.
var file = &registries.SettingsFile{
	Usual: "consul.hcl", Syntaxes: []registries.Syntax{registries.HCL, registries.JSON},
	Safe: slices.Concat(
		slices.DeleteFunc(slices.Clone(names), func(n string) bool { return n == "log_level" || n == connectionLimit }),
		strings.Fields(`advertise_reconnect_timeout cache.entry_fetch_rate cache.entry_fetch_max_burst
			check_output_max_size disable_coordinates discard_check_output limits.rpc_client_timeout
			limits.rpc_handshake_timeout limits.rpc_max_conns_per_client limits.kv_max_value_size limits.txn_max_req_len
			protocol raft_protocol retry_max rpc.enable_streaming session_ttl_min`)),
	Replaced: manual.Ignoring(map[string]string{
		manual.Addresses: `node_* disable_host_node_id bind_addr client_addr advertise_addr* server bootstrap
			bootstrap_expect retry_join* start_join* ports.* addresses.* datacenter primary_* serf_* tagged_addresses.*
			translate_wan_addrs unix_sockets.* auto_config.* auto_reload_config disable_update_check
			CONSUL_BIND_* CONSUL_CLIENT_* CONSUL_NODE_NAME CONSUL_RETRY_JOIN* CONSUL_DATACENTER`,
		manual.Storage: "data_dir pid_file raft_boltdb.* snapshot_agent.* license_path config_file config_dir " +
			"config_format",
		manual.Logins: `acl* encrypt* auto_encrypt.* tls* verify_* ca_file ca_path cert_file key_file server_name
			disable_keyring_file enable_agent_tls_for_checks`,
		manual.Logs: "log_* telemetry.* enable_syslog syslog_facility enable_debug audit.*",
	}),
	Unused: manual.Ignoring(map[string]string{
		manual.NoClient: `ui* dns_config.* domain alt_domain recursors connect.* config_entries.* http_config.*
			enable_central_service_config peering.* gossip_wan.* reconnect_timeout_wan retry_interval_wan
			retry_max_wan`,
		"muster runs no command, check or watch of a file": `service* check check.* checks* watches*
			enable_script_checks enable_local_script_checks disable_remote_exec`,
		manual.SharedAddress: connectionLimit,
		tooNew:               newerNames,
		"it also shortens Raft's timeouts to tens of milliseconds, which no setting can do": "dev",
	}),
	Interpret: interpret, Launch: launch,
	Members: func(settings map[string]string) int {
		expected, _ := strconv.Atoi(settings["bootstrap_expect"]) // 0 if it is not set
		return expected
	},
}

// release is the one release of Consul that muster can build.
const release = "1.12.9"

// newerNames are the settings that later releases have added, and tooNew is why they are not applied.
const (
	newerNames = `raft_prevote_disabled raft_logstore raft_logstore.* limits.request_limits.* server_rejoin_age_max
		performance.grpc_keepalive_* performance.enable_xds_load_balancing locality.* xds.* cloud.* reporting.*
		experiments default_intention_policy disable_kv_key_validation`
	tooNew = "it is too new for Consul " + release + ", which muster runs; your servers may behave differently"
)

var launch = registries.Launch{
	Names: []string{"consul"}, Program: regexp.MustCompile(`(^|/)consul(\.exe)?$`), Subcommand: "agent",
	Tools: regexp.MustCompile(`(^|/)(consul|acl|config|connect|join|keygen|kv|members|services|snapshot|tls|watch)$`),
	Serves: func(settings map[string]string) bool {
		return settings["server"] == "true" || settings["server"] == "server" || settings["dev"] == "true"
	},
	Agents: true,
	Switches: strings.Fields(`server dev ui bootstrap rejoin syslog log-json enable-script-checks
		enable-local-script-checks disable-host-node-id disable-keyring-file auto-reload-config
		non-voting-server read-replica`),
	Modes: map[string]map[string]string{
		"dev": manual.Pairs(raftMultiplier + `=1 gossip_lan.gossip_interval=100ms gossip_lan.probe_interval=100ms
			gossip_lan.probe_timeout=100ms gossip_lan.suspicion_mult=3`),
	},
	Fragment: "hcl", FileOptions: []string{"config_file", "config_dir"},
	FormatOption: "config_format", Images: images(),
	Chart: map[string]string{"raftMultiplier": raftMultiplier},
}

// flags holds the key for each flag that is not just that key with hyphens.
var flags = manual.Pairs(`rejoin=rejoin_after_leave node=node_name bind=bind_addr client=client_addr
	advertise=advertise_addr advertise-wan=advertise_addr_wan join=start_join join-wan=start_join_wan
	http-port=ports.http https-port=ports.https grpc-port=ports.grpc dns-port=ports.dns server-port=ports.server
	recursor=recursors syslog=enable_syslog`)

// interpret is a registries.SettingsFile.Interpret.
func interpret(given registries.Given) registries.Taken {
	taken := registries.Taken{Name: strings.ToLower(given.Name), Value: given.Value}
	switch given.Source {
	case registries.FromVariable:
		return manual.OtherVariable(given)
	case registries.FromFlag:
		taken.Name = cmp.Or(flags[given.Name], strings.ReplaceAll(given.Name, "-", "_"))
		if slices.Contains(names, taken.Name) && !slices.Contains(timingFlags, given.Name) {
			taken.Refused = "Consul has no flag for " + taken.Name + "; write it in a file, or after -hcl"
		}
	}
	return taken
}

// timingFlags are the flags of the settings in names.
var timingFlags = strings.Fields("rejoin retry-interval default-query-time max-query-time log-level")
