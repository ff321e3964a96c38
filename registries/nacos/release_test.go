package nacos_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"muster/registries"
	"muster/registries/known"
)

func TestUnpackedRelease(t *testing.T) {
	home := t.TempDir()
	t.Chdir(home)
	t.Setenv("HOME", home)
	release := filepath.Join(home, "My Files", "nacos")
	const own = "spring.sql.init.platform=mysql\nnacos.naming.expireInstance=false"
	require.NoError(t, os.CopyFS(release, fstest.MapFS{
		"target/nacos-server.jar": {}, "conf/cluster.conf": {}, "conf/application.properties": {Data: []byte(own)},
	}))
	for _, folder := range []string{release, "My Files", "./My Files/nacos/", "~/My Files"} {
		_, version, err := known.Find("nacos@" + folder)
		require.NoError(t, err)
		require.Equal(t, release, version)
	}
	for folder, want := range map[string]string{
		"./absent": "does not exist", ".": "has no target/nacos-server.jar", "3.9": "or the folder of an unpacked",
		release + "/target/nacos-server.jar": "is not a folder",
	} {
		_, _, err := known.Find("nacos@" + folder)
		require.ErrorContains(t, err, want)
	}

	registry, _, _ := known.Find("nacos")
	members := []registries.Member{{Host: "127.0.0.1", Ports: []int{8848}}, {Host: "127.0.0.2", Ports: []int{8848}}}
	settings := func(folder string) string {
		text, err := os.ReadFile(filepath.Join(folder, "conf", "application.properties"))
		require.NoError(t, err)
		return string(text)
	}
	folders := []string{t.TempDir(), t.TempDir()}
	for self, data := range folders {
		command, err := registry.Command(release, members, self, data)
		require.NoError(t, err)
		require.Subset(t, command.Arguments, []string{release + "/target/nacos-server.jar", "-Dnacos.home=" + data})
		require.NoFileExists(t, filepath.Join(data, "conf", "cluster.conf"), "it must not join the user's cluster")
		require.Regexp(t, "(?s)^"+own+"\n.*spring.sql.init.platform=\n", settings(data), "nor use its database")
	}
	require.Equal(t, settings(folders[0]), settings(folders[1]), "members must share their secrets")
	require.Equal(t, own, settings(release))
}
