package reader

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAFileNamesItsReleaseAndImage(t *testing.T) {
	service := func(image string) string { return "services: {s: {image: '" + image + "'}}" }
	for _, c := range []struct{ registry, content, release, image string }{
		{"nacos", service("nacos/nacos-server:v2.2.3-slim"), "2.2.3", "nacos/nacos-server:v2.2.3-slim"},
		{"nacos", service("nacos/nacos-server:${V:-v2.3.0}"), "2.3.0", "nacos/nacos-server:v2.3.0"},
		{"nacos", service("nacos/nacos-server:${HUSH}"), "", ""},
		{"nacos", service("nacos/nacos-server:latest"), "", "nacos/nacos-server:latest"},
		{"nats", service("nats:2.12-alpine"), "2.12", "nats:2.12-alpine"},
		{"nats", service("nats@sha256:12ab"), "", "nats@sha256:12ab"},
		{"etcd", service("docker.io/bitnami/etcd:3-debian-12-r3"), "3", "docker.io/bitnami/etcd:3-debian-12-r3"},
		{"etcd", service("HUSH.example:5000/etcd:v3.5.9"), "3.5.9", "…/etcd:v3.5.9"},
		{"etcd", "services: {s: {image: 'HUSH:1.0', command: etcd}}", "", ""},
		{"etcd", "services: {a: {image: 'bitnami/etcd:3.5'}, b: {image: 'bitnami/etcd:3.6'}}", "", ""},
		{"etcd", "replicaCount: 3\nimage: {repository: bitnami/etcd, tag: 3.5.9}", "3.5.9", "bitnami/etcd:3.5.9"},
		{"etcd", "replicaCount: 3\netcd: {image: {tag: 3.5.9}}", "3.5.9", ""},
		{"etcd", "apiVersion: e.io/v1\nkind: EtcdCluster\nspec: {size: 3, version: 3.2.13}", "3.2.13", ""},
		{"etcd", "election-timeout: 5000", "", ""},
		{"zookeeper", service("confluentinc/cp-zookeeper:7.5.0"), "", "confluentinc/cp-zookeeper:7.5.0"},
	} {
		f, err := readText(t, c.registry, "a.yaml", []byte(c.content))
		require.NoError(t, err, c.content)
		assert.Equal(t, c.release, f.Release, c.content)
		assert.Equal(t, c.image, f.Image, c.content)
	}
}
