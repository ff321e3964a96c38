package etcd

import (
	"regexp"
	"strings"

	"muster/registries"
	"muster/registries/internal/manual"
)

// images returns the images of etcd.
func images() []registries.Image {
	official := registries.Image{
		Repository: regexp.MustCompile(`^(quay\.io/coreos|coreos|gcr\.io/etcd-development)/etcd$`),
		Source:     "github.com/etcd-io/etcd, Dockerfile and Dockerfile-release",
		Since:      "3", Command: "/usr/local/bin/etcd",
	}
	second := registries.Image{
		Repository: official.Repository, Source: official.Source, Before: "3", Entrypoint: "/etcd",
	}

	const file = "/opt/bitnami/etcd/conf/etcd.yaml"
	bitnami := manual.Bitnami("etcd",
		registries.Script{IfFile: file, Runs: "etcd --config-file=" + file + " $@"},
		registries.Script{Runs: "etcd $@"})
	bitnami.Since = "3.4.15"
	bitnami.File = file
	// The variables ETCD_CFG_… came with some rebuild between these releases, so both entries describe those.
	withoutVariables := bitnami
	withoutVariables.Before = "3.5.9"
	bitnami.SettingOf = func(variable string) string {
		if key, isKey := strings.CutPrefix(variable, "ETCD_CFG_"); isKey {
			return strings.ToLower(strings.ReplaceAll(key, "_", "-"))
		}
		return ""
	}
	early := manual.Bitnami("etcd")
	early.Source = "github.com/bitnami/bitnami-docker-etcd"
	early.Before = bitnami.Since
	early.Entrypoint = "/entrypoint.sh"
	early.Command = "etcd"
	return []registries.Image{official, second, bitnami, withoutVariables, early}
}
