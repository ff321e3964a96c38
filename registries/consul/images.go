package consul

import (
	"regexp"

	"muster/registries"
	"muster/registries/internal/manual"
)

// images returns the images of Consul.
func images() []registries.Image {
	localConfig := map[string]registries.Syntax{"CONSUL_LOCAL_CONFIG": registries.JSON}
	entrypoint := regexp.MustCompile(`^(/usr/local/bin/)?docker-entrypoint\.sh$`)
	const folder = "${CONSUL_CONFIG_DIR:-/consul/config}"
	official := registries.Image{
		Repository: regexp.MustCompile(`^(consul|hashicorp/consul(-enterprise)?)$`),
		Source:     "github.com/hashicorp/consul, .release/docker; github.com/hashicorp/docker-consul",
		Entrypoint: "docker-entrypoint.sh", Command: "agent -dev -client 0.0.0.0", Folder: "/",
		Scripts: []registries.Script{
			{
				Program: entrypoint, Argument: regexp.MustCompile(`^agent$`), Writes: true,
				Runs: "consul agent -config-dir=" + folder + " $REST",
			},
			{Program: entrypoint, Argument: regexp.MustCompile(`^(-|version$)`), Writes: true, Runs: "consul $@"},
			{Program: entrypoint, Writes: true, Runs: "$@"},
		},
		Texts: localConfig, TextFile: folder + "/local.json",
	}

	const bitnamiFolder = "/opt/bitnami/consul/conf"
	const mode = "${CONSUL_AGENT_MODE:-${CONSUL_SERVER_MODE:-server}}" // the script adds -server for "server"
	bitnami := manual.Bitnami("consul",
		registries.Script{Runs: "consul agent -config-dir=" + bitnamiFolder + " -server=" + mode})
	bitnami.File = bitnamiFolder + "/consul.json"
	bitnami.WritesFile = true
	bitnami.Settings = manual.Pairs("CONSUL_RAFT_MULTIPLIER=" + raftMultiplier +
		" CONSUL_BOOTSTRAP_EXPECT=bootstrap_expect")
	bitnami.Defaults = map[string]string{raftMultiplier: "1"}
	bitnami.Texts = localConfig
	bitnami.TextFile = bitnamiFolder + "/local.json"
	return []registries.Image{official, bitnami}
}
