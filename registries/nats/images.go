package nats

import (
	"regexp"

	"muster/registries"
	"muster/registries/internal/manual"
)

// images returns the images of NATS. Their own files have no timing.
func images() []registries.Image {
	scratch := registries.Image{
		Repository: regexp.MustCompile(`^nats$`), Source: "github.com/nats-io/nats-docker", Since: "2",
		Entrypoint: "/nats-server", Command: "--config nats-server.conf", Folder: "/",
		File: "/nats-server.conf", ShipsFile: true,
	}
	first := scratch
	first.Since = ""
	first.Before = scratch.Since
	first.Entrypoint = "/gnatsd"
	first.Command = "-c gnatsd.conf"
	first.File = "/gnatsd.conf"

	entrypoint := regexp.MustCompile(`^(/usr/local/bin/)?docker-entrypoint\.sh$`)
	alpine := registries.Image{
		Repository: scratch.Repository, Source: scratch.Source, Variant: "alpine", Since: "2.1.7",
		Entrypoint: "docker-entrypoint.sh", Command: "nats-server --config /etc/nats/nats-server.conf", Folder: "/",
		Scripts: []registries.Script{
			{Program: entrypoint, Argument: regexp.MustCompile(`^(-|$)`), Runs: "nats-server $@"},
			{Program: entrypoint, Runs: "$@"},
		},
		File: "/etc/nats/nats-server.conf", ShipsFile: true,
	}

	const name = "${NATS_FILENAME:-nats-server}.conf"
	const file = "${NATS_CONF_FILE:-/opt/bitnami/nats/conf/" + name + "}"
	const copied = "/bitnami/nats/conf/" + name // the image copies it over its own
	bitnami := manual.Bitnami("nats",
		registries.Script{IfFile: copied, Runs: "nats-server -c " + copied + " $ARGUMENTS $@"},
		registries.Script{Runs: "nats-server -c " + file + " $ARGUMENTS $@"})
	bitnami.Arguments = []string{"NATS_EXTRA_ARGS"}
	bitnami.File = file
	bitnami.WritesFile = true
	return []registries.Image{scratch, first, alpine, bitnami}
}
