package nats

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"muster/registries"
	"muster/registries/internal/manual"
)

// aliases holds the other names that the server accepts for a setting.
var aliases = map[string]string{
	"jetstream.sync": "jetstream.sync_interval", "jetstream.max_mem": "jetstream.max_memory_store",
	"jetstream.max_mem_store": "jetstream.max_memory_store", "jetstream.max_file": "jetstream.max_file_store",
	"max_conn": "max_connections", "max_subs": "max_subscriptions",
}

// file describes the file of --config.
var file = &registries.SettingsFile{
	Usual: "nats-server.conf", Syntaxes: []registries.Syntax{registries.NATS},
	Safe: slices.Concat(names, strings.Fields(`jetstream.max_buffered_msgs jetstream.max_buffered_size jetstream.strict
		cluster.compression.mode cluster.connect_backoff`)),
	Replaced: manual.Ignoring(map[string]string{
		manual.Addresses: `server_name server_tags* host net port listen client_advertise http* monitor_port jetstream
			jetstream.enable* jetstream.domain jetstream.unique_tag cluster.name cluster.listen cluster.host cluster.net
			cluster.port cluster.routes cluster.advertise cluster.cluster_advertise cluster.accounts`,
		manual.Storage: "store_dir storedir jetstream.store* pid_file pidfile ports_file_dir config",
		manual.Logins: `authorization.* accounts* system_account no_auth_user no_sys_acc operator* resolver* trusted*
			tls.* ocsp* allow_non_tls cluster.authorization.* cluster.tls.* cluster.permissions.* jetstream.key
			jetstream.ek jetstream.encryption_key jetstream.prev_* jetstream.cipher jetstream.tpm.*`,
		manual.Logs: "log* debug trace* syslog remote_syslog max_traced_msg_len prof_* connect_error_reports",
	}),
	Unused: manual.Ignoring(map[string]string{
		manual.NoClient:  "gateway.* leaf* websocket.* mqtt.* mappings.*",
		manual.OtherFile: "include",
	}),
	Words: strings.Fields(`always on off enabled disabled accept auto fast better best s2_auto s2_fast s2_better
		s2_best s2_uncompressed`),
	Interpret: interpret, Launch: launch,
}

var launch = registries.Launch{
	Names: []string{"nats"}, Program: regexp.MustCompile(`(^|/)(nats-server|gnatsd)(\.exe)?$`),
	Tools: regexp.MustCompile(`(^|/)(nats|nsc|-{0,2}(version|help)|-[vht]|--?signal(=.*)?|-sl)$`),
	Switches: strings.Fields(`js jetstream D V DV VV DVV debug trace T logtime logtime_utc no_advertise tls tlsverify s
		syslog`),
	FileOptions: []string{"config"}, Include: "include", Images: images(),
	Chart: manual.Pairs(`config.merge.*=* config.cluster.merge.*=cluster.* config.jetstream.merge.*=jetstream.*
		config.cluster.noAdvertise=cluster.no_advertise
		limits.maxConnections=max_connections limits.maxSubscriptions=max_subscriptions limits.maxPayload=max_payload
		limits.maxPending=max_pending limits.maxControlLine=max_control_line limits.writeDeadline=write_deadline
		limits.maxPings=ping_max limits.pingInterval=ping_interval limits.lameDuckDuration=lame_duck_duration
		limits.lameDuckGracePeriod=lame_duck_grace_period pingInterval=ping_interval
		maxConnections=max_connections maxPayload=max_payload maxControlLine=max_control_line
		writeDeadline=write_deadline connectRetries=cluster.connect_retries
		cluster.connectRetries=cluster.connect_retries`),
}

// flags holds the key that each flag stands for. No other key has a flag.
var flags = manual.Pairs(`c=config config=config js=jetstream jetstream=jetstream sd=store_dir store_dir=store_dir
	p=port port=port a=host addr=host net=host m=http_port http_port=http_port n=server_name name=server_name
	server_name=server_name cluster=cluster.listen cluster_name=cluster.name cluster_advertise=cluster.advertise
	routes=cluster.routes no_advertise=cluster.no_advertise connect_retries=cluster.connect_retries
	user=authorization.user pass=authorization.password auth=authorization.token D=debug V=trace DV=debug`)

// interpret is a registries.SettingsFile.Interpret.
func interpret(given registries.Given) registries.Taken {
	switch given.Source {
	case registries.FromVariable:
		return manual.OtherVariable(given)
	case registries.FromFlag:
		return registries.Taken{Name: flags[given.Name], Value: given.Value}
	}
	name, value := strings.ToLower(given.Name), given.Value
	if inner, unquotes := strings.CutPrefix(value, "<<"); unquotes { // as the official chart writes a size
		value = strings.TrimSpace(strings.TrimSuffix(inner, ">>"))
	}
	return registries.Taken{Name: cmp.Or(aliases[name], name), Value: value}
}
