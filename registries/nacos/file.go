package nacos

import (
	"regexp"
	"slices"
	"strings"

	"muster/registries"
	"muster/registries/internal/manual"
)

// tunable reports whether a setting of an operator's file is about naming or replication.
func tunable(name string) bool {
	families := []string{"nacos.naming.", "nacos.core.protocol.", "nacos.remote.", failuresAllowed}
	return slices.ContainsFunc(families, func(family string) bool { return strings.HasPrefix(name, family) })
}

// file describes application.properties.
var file = &registries.SettingsFile{
	Usual: "application.properties", Syntaxes: []registries.Syntax{registries.Properties, registries.YAML},
	Spring: true,
	Safe: append(slices.DeleteFunc(slices.Clone(known.Names), func(name string) bool { return !tunable(name) }),
		"nacos.naming.*", "nacos.core.protocol.*", "nacos.remote.*", "nacos.core.param.check.enabled",
		"server.tomcat.threads.*", "server.tomcat.max-connections", "server.tomcat.accept-count",
		"server.tomcat.connection-timeout", "server.shutdown"),
	Replaced: manual.SpringReplaced(map[string]string{
		manual.Addresses: `nacos.server.* nacos.inetutils.* nacos.member.list nacos.standalone nacos.functionMode
			nacos.deployment.* nacos.core.member.lookup.* nacos.core.member.meta.* nacos.core.address-server.*
			nacos.core.snowflake.* address.server.* nacos.remote.grpc.listen.* nacos.servers
			nacos.replicas nacos.application.port mode prefer.host.mode`,
		manual.Storage: "db.* nacos.home embeddedStorage nacos.persistence.* nacos.plugin.datasource.* mysql.*",
		manual.Logins: `nacos.core.auth.* nacos.plugin.auth.* nacos.security.* nacos.remote.server.rpc.tls.*
			nacos.remote.peer.rpc.tls.* nacos.auth.*`,
		manual.Logs: "nacos.logs.* nacos.prometheus.*",
	}),
	Unused: manual.SpringUnused(map[string]string{
		manual.NoClient: `nacos.config.* nacos.core.config.* nacos.console.* nacos.cmdb.* nacos.istio.*
			nacos.k8s.* nacos.ai.* nacos.plugin.* nacos.extension.* nacos.core.api.compatibility.*
			nacos.core.monitor.*`,
		"only Nacos 1 reads it": `nacos.naming.distro.taskDispatch* nacos.naming.distro.batchSyncKeyCount
			nacos.naming.distro.syncRetryDelay nacos.naming.distro.initDataRatio nacos.naming.empty-service.clean.*`,
	}),
	Members: func(settings map[string]string) int {
		return max(manual.Entries(settings["nacos.member.list"]), manual.Entries(settings["nacos.servers"]))
	},
	Words: strings.Fields("graceful immediate ReadOnlySafe ReadOnlyLeaseBased"), Interpret: interpret,
	Launch: registries.Launch{
		Names:   []string{"nacos"},
		Program: regexp.MustCompile(`(^|/)(nacos-server\.jar|docker-startup\.sh|nacos[^/]*/bin/startup\.sh)$`),
		Java:    true, AlwaysHasFile: true, FileOptions: manual.SpringFileOptions,
		DefaultFiles: manual.SpringFolders, Images: images(),
		// The source is operator/pkg/service/operator/Kind.go in github.com/nacos-group/nacos-k8s.
		Mounts: map[string]string{"Nacos spec.config": "/home/nacos/init.d/custom.properties"},
	},
}

var spring = manual.Spring{
	Names:    known.Names,
	Switches: []string{expireInstance, cleanServices, warmup, "nacos.core.param.check.enabled"},
}

// interpret is a registries.SettingsFile.Interpret.
func interpret(given registries.Given) registries.Taken {
	taken := spring.Interpret(given)
	isDerived := given.Source == registries.FromVariable && taken.Name != given.Name
	if isDerived && tunable(taken.Name) && !slices.Contains(spring.Names, taken.Name) {
		taken.Ignored = "muster cannot tell which setting the variable is; write that in cluster.settings"
	}
	return taken
}
