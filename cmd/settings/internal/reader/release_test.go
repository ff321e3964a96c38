package reader

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAFileNamesItsReleaseAndImage(t *testing.T) {
	service := func(image string) string { return "services: {s: {image: '" + image + "'}}" }
	two := func(a, b string) string { return "services: {a: {image: '" + a + "'}, b: {image: '" + b + "'}}" }
	const official, unknownImage = "nacos/nacos-server:", "does not know the image"
	for _, c := range []struct{ registry, content, release, image, doubt string }{
		{"nacos", service(official + "v2.2.3-slim"), "2.2.3", official + "v2.2.3-slim", ""},
		{"nacos", service(official + "${V:-v2.3.0}"), "2.3.0", official + "v2.3.0", "default of a variable"},
		{"nacos", service("${I:-" + official + "v2.3.0}"), "2.3.0", official + "v2.3.0", "default of a variable"},
		{"nacos", service("${R:-docker.io}/" + official + "v2.3.0"), "2.3.0", "docker.io/" + official + "v2.3.0", ""},
		{"nacos", service(official + "${HUSH}"), "", "", "tag comes from a variable"},
		{"nacos", service(official + "latest"), "", official + "latest", "its tag names none"},
		{"nacos", "services: {s: {image: 'HUSH.example/infra/nacos:1.0.7', environment: " +
			"[JAVA_OPT=-Dnacos.naming.client.expired.time=30000]}}", "", "…/nacos:1.0.7", unknownImage},
		{"nacos", service("HUSH.example/" + official + "v2.2.3"), "2.2.3", "…/nacos-server:v2.2.3", "a mirror"},
		{"nacos", two(official+"v2.2.3", official+"v2.2.3-slim"), "2.2.3", "", ""},
		{"nacos", two(official+"v2.2.3", official+"latest"), "", "", "only for some of the servers"},
		{"nats", service("nats:2.12-alpine"), "2.12", "nats:2.12-alpine", ""},
		{"nats", service("nats@sha256:12ab"), "", "nats@sha256:12ab", "its tag names none"},
		{"etcd", service("docker.io/bitnami/etcd:3-debian-12-r3"), "3", "docker.io/bitnami/etcd:3-debian-12-r3", ""},
		{"etcd", service("HUSH.example:5000/etcd:v3.5.9"), "", "…/etcd:v3.5.9", unknownImage},
		{"etcd", "services: {s: {image: 'HUSH:1.0', command: etcd}}", "", "", unknownImage},
		{"etcd", "services: {s: {build: ., command: etcd}}", "", "", "names no image"},
		{"etcd", two("bitnami/etcd:3.5", "bitnami/etcd:3.6"), "", "", "they run 3.5, 3.6"},
		{"etcd", "replicaCount: 3\nimage: {repository: bitnami/etcd, tag: 3.5.9}", "3.5.9", "bitnami/etcd:3.5.9", ""},
		{"etcd", "replicaCount: 3\netcd: {image: {tag: 3.5.9}}", "3.5.9", "", ""},
		{"etcd", "apiVersion: e.io/v1\nkind: EtcdCluster\nspec: {size: 3, version: 3.2.13}", "3.2.13", "", ""},
		{"etcd", "election-timeout: 5000", "", "", ""},
		{"zookeeper", service("confluentinc/cp-zookeeper:7.5.0"), "", "confluentinc/cp-zookeeper:7.5.0", "names none"},
	} {
		f, err := readText(t, c.registry, "a.yaml", []byte(c.content))
		require.NoError(t, err, c.content)
		assert.Equal(t, c.release, f.Release, c.content)
		assert.Equal(t, c.image, f.Image, c.content)
		assert.Contains(t, f.ReleaseDoubt, c.doubt, c.content)
		assert.Equal(t, c.doubt == "", f.ReleaseDoubt == "", c.content)
	}
}
