package eureka

import (
	"regexp"
	"slices"
	"strings"

	"muster/registries"
	"muster/registries/internal/manual"
)

// file describes the configuration of a Spring application that is a server.
var file = &registries.SettingsFile{
	Usual: "application.properties", Syntaxes: []registries.Syntax{registries.Properties, registries.YAML},
	Spring: true,
	Safe:   slices.Concat(spring.Names, strings.Fields("eureka.server.* eureka.instance.registry.* server.shutdown")),
	Replaced: manual.SpringReplaced(map[string]string{
		manual.Addresses: `eureka.instance.* eureka.client.service* eureka.client.region eureka.datacenter
			eureka.environment eureka.client.availability-zones.* eureka.client.prefer-same-zone-eureka
			eureka.client.use-dns-* eureka.server.my-url eureka.server.remote-region-*`,
		manual.Logins: "eureka.client.tls.*",
		manual.Logs:   "eureka.dashboard.* eureka.client.healthcheck.*",
	}),
	Unused: manual.SpringUnused(map[string]string{
		"each client chooses its own: write load.lease and load.heartbeat_interval": "eureka.instance.lease*",
	}),
	Words: []string{"graceful", "immediate"}, Interpret: interpret,
	Launch: registries.Launch{
		Names:   []string{"eureka"},
		Program: regexp.MustCompile(`(?i)(^|/)[^/]*eureka(-?server)?[-.\d]*(-snapshot)?\.jar$`),
		Serves: func(settings map[string]string) bool {
			return slices.ContainsFunc(names, func(name string) bool { return settings[name] != "" })
		},
		Java: true, AlwaysHasFile: true, FileOptions: manual.SpringFileOptions,
		DefaultFiles: manual.SpringFolders,
		Images:       []registries.Image{{Options: []string{"JAVA_OPTS", "JVM_OPTS", "JAVA_OPTIONS"}}},
	},
}

var spring = manual.Spring{
	Names:    slices.Concat(names, clientNames),
	Switches: []string{preservation, "eureka.server.use-read-only-response-cache", clientNames[0], clientNames[1]},
}

// clientNames are the settings of the client with which a server copies its peers' lists.
var clientNames = []string{
	"eureka.client.register-with-eureka", "eureka.client.fetch-registry",
	"eureka.client.registry-fetch-interval-seconds",
}

// interpret is a registries.SettingsFile.Interpret. Eureka binds all its settings to objects, so any has a form with
// hyphens.
func interpret(given registries.Given) registries.Taken {
	taken := spring.Interpret(given)
	taken.Name = hyphenated(taken.Name)
	if given.Source != registries.FromVariable || strings.Contains(given.Name, ".") {
		return taken
	}
	for _, prefix := range []string{"eureka.server.", "eureka.instance."} {
		if rest, below := strings.CutPrefix(taken.Name, prefix); below {
			taken.Name = prefix + strings.ReplaceAll(rest, ".", "-")
		}
	}
	return taken
}
