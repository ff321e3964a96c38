package applaunch

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var projectFiles = map[string]string{
	"shared/c.yaml": "c {ip}", "shop/b.yaml": "b", "shop/etc/a.yaml": "a {host}:{port} ${ip}",
	"shop/etc/deep/d.properties": "d=\xc4\xe3 {name}\r\n", "shop/etc/key.p12": "\x00{ip}",
	"shop/etc/.git/config": "{ip}", "shop/etc/main.go": "{ip}", "shop/shop.py": `f"{host}"`,
	"shop/start": "#!/bin/sh\n{ip}", "shop/shop.jar": strings.Repeat("x", maxFile+1),
	"shop/.env": "{ip}", "shop/etc/.env": "{ip}",
}

// project writes projectFiles, and returns the folder of the commands.
func project(t *testing.T) string {
	top := t.TempDir()
	for name, content := range projectFiles {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(top, name)), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(top, name), []byte(content), 0o666))
	}
	return filepath.Join(top, "shop")
}

func TestFilesAreThoseThatTheCommandNames(t *testing.T) {
	folder := project(t)
	for text, want := range map[string][]string{
		"CONFIG=./b.yaml shop -f=etc/a.yaml absent":  {"b.yaml", "etc/a.yaml"},
		"shop --location=optional:file:etc/":         {"etc/a.yaml", "etc/deep/d.properties", "etc/key.p12"},
		"shop b.yaml,../shared":                      {"../shared/c.yaml", "b.yaml"},
		"sh -c 'cat etc/a.yaml'":                     {"etc/a.yaml"},
		"shop -dir .":                                {"b.yaml", "start"},
		"shop -env .env a,shop.jar ../shop/shop.jar": {".env"},
		"shop " + folder:                             nil,
	} {
		command, err := Parse(text)
		require.NoError(t, err)
		files, err := command.Files(folder)
		require.NoError(t, err, text)
		assert.Equal(t, want, slices.Sorted(maps.Keys(files)), text)
	}
	_, err := Command{Arguments: []string{"shop.jar"}}.Files(folder)
	assert.ErrorContains(t, err, "shop.jar has 1048577 bytes")
}

func TestProcessesGetFilledFilesAndTheOriginalsStay(t *testing.T) {
	folder, place := project(t), Place{Server: "n1:2379", IP: "10.0.0.4", Name: "provider1"}
	command := Command{Arguments: []string{"etc", "shop.py", "start", "-f=../shared/c.yaml"}}
	filled := map[string]string{
		"etc/a.yaml": "a n1:2379 ${ip}", "etc/deep/d.properties": "d=\xc4\xe3 provider1\r\n", "etc/key.p12": "\x00{ip}",
		"shop.py": `f"{host}"`, "start": "#!/bin/sh\n{ip}", "../shared/c.yaml": "c 10.0.0.4",
	}
	has := func(folder string, files map[string]string) {
		for name, want := range files {
			content, err := os.ReadFile(filepath.Join(folder, name))
			require.NoError(t, err)
			assert.Equal(t, want, string(content), name)
		}
	}
	top := t.TempDir()
	installed, err := command.Install(folder, top, place)
	require.NoError(t, err)
	assert.Equal(t, filepath.Join(top, "shop"), installed)
	has(installed, filled)

	command.Arguments = append(command.Arguments, "shop.jar")
	overlay, err := command.Overlay(folder, t.TempDir(), place)
	require.NoError(t, err)
	has(overlay, filled)
	has(overlay, map[string]string{"b.yaml": "b", "shop.jar": projectFiles["shop/shop.jar"]})
	has(filepath.Dir(folder), projectFiles)

	same, err := Command{Arguments: []string{"shop.jar", "shop.py", "b.yaml"}}.Overlay(folder, t.TempDir(), place)
	require.NoError(t, err)
	assert.Equal(t, folder, same)
}

func TestAFolderThatIsTooLargeIsLeftOut(t *testing.T) {
	folder := project(t)
	large := filepath.Join(folder, "etc", "large")
	require.NoError(t, os.WriteFile(large, make([]byte, maxFile), 0o666))
	for i := range maxFolder / maxFile {
		require.NoError(t, os.Link(large, large+strconv.Itoa(i)))
	}
	files, err := Command{Arguments: []string{"-service", "etc", "b.yaml", "etc/a.yaml"}}.Files(folder)
	require.NoError(t, err)
	assert.Equal(t, []string{"b.yaml", "etc/a.yaml"}, slices.Sorted(maps.Keys(files)))
}
