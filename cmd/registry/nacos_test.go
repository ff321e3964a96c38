package main

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/liveness"
	"muster/nodes/node"
	"muster/nodes/registry"
)

const secretKey = "a2tra2tra2tra2tra2tra2tra2tra2tra2tra2tra2tr"

// What Nacos's users have says the same here: in their files, behind -D and in the Docker image's variables.
func TestNacosSettings(t *testing.T) {
	type seen struct {
		address, listen, context string
		members                  []string
		accounts                 bool
	}
	local := seen{"127.0.0.1:8848", "127.0.0.1", "/nacos", []string{"127.0.0.1:8848"}, false}
	with := func(change func(*seen)) seen {
		s := local
		change(&s)
		return s
	}
	for name, test := range map[string]struct {
		file        string
		environment map[string]string
		arguments   []string
		want        seen
	}{
		"nothing": {want: local},
		"a port in the file": {
			file: "server.port=8858\r\n",
			want: with(func(s *seen) { s.address, s.members = "127.0.0.1:8858", []string{"127.0.0.1:8858"} }),
		},
		"the environment wins over the file": {
			file: "server.port=8858\n", environment: map[string]string{"NACOS_APPLICATION_PORT": "8868"},
			want: with(func(s *seen) { s.address, s.members = "127.0.0.1:8868", []string{"127.0.0.1:8868"} }),
		},
		"-D wins over the environment, a flag over all": {
			environment: map[string]string{"SERVER_SERVLET_CONTEXTPATH": "/a"},
			arguments:   []string{"-Dserver.servlet.contextPath=/b", "-Dserver.port=8858", "--addr", "127.0.0.1:8848"},
			want:        with(func(s *seen) { s.context = "/b" }),
		},
		"no context path": {file: "server.servlet.contextPath=\n", want: with(func(s *seen) { s.context = "/" })},
		"the Docker image's placeholders": {
			file: "server.servlet.contextPath=${SERVER_SERVLET_CONTEXTPATH:/nacos}\n" +
				"server.port=${OTHER:${NOBODY:8858}}\n",
			environment: map[string]string{"OTHER": "8878"},
			want:        with(func(s *seen) { s.address, s.members = "127.0.0.1:8878", []string{"127.0.0.1:8878"} }),
		},
		"a member of a cluster of containers": {
			environment: map[string]string{
				"NACOS_SERVERS": "192.0.2.1:8848 192.0.2.2:8848", "NACOS_SERVER_IP": "192.0.2.1",
				"NACOS_AUTH_ENABLE": "true",
				"NACOS_AUTH_TOKEN":  secretKey, "NACOS_AUTH_IDENTITY_KEY": "member",
				"NACOS_AUTH_IDENTITY_VALUE": "known",
			},
			want: seen{"192.0.2.1:8848", "0.0.0.0", "/nacos", []string{"192.0.2.1:8848", "192.0.2.2:8848"}, true},
		},
		"alone": {environment: map[string]string{"NACOS_SERVERS": "192.0.2.2:8848", "MODE": "standalone"}, want: local},
	} {
		t.Run(name, func(t *testing.T) {
			for name, value := range test.environment {
				t.Setenv(name, value)
			}
			path := filepath.Join(t.TempDir(), "application.properties")
			require.NoError(t, os.WriteFile(path, []byte(test.file), 0o666))
			s, err := parseFlags(append(test.arguments, "--config", path), io.Discard)
			require.NoError(t, err)
			require.Equal(t, test.want, seen{s.Address, s.Listen, s.ContextPath, s.Members, s.Accounts != nil})
		})
	}
}

func TestNacosSettingsOfNaming(t *testing.T) {
	path := filepath.Join(t.TempDir(), "application.properties")
	require.NoError(t, os.WriteFile(path, []byte(`# Nacos's own example has these
nacos.naming.expireInstance=false
nacos.naming.clean.empty-service.expired-time=90000
nacos.naming.clean.empty-service.interval=30000
nacos.naming.client.expired.time=90000
nacos.naming.service.metadata.length=4096
nacos.core.param.check.enabled=false
management.endpoints.web.exposure.include=*
db.user.0=nacos
spring.datasource.platform=mysql
`), 0o666))
	t.Setenv("NACOS_CONSOLE_PORT", "8080")
	for name, value := range map[string]string{ // as Kubernetes sets for services called nacos and server
		"NACOS_PORT": "tcp://192.0.2.1:8848", "NACOS_PORT_8848_TCP_PORT": "8848", "NACOS_SERVICE_HOST": "192.0.2.1",
		"SERVER_PORT": "tcp://192.0.2.1:80",
	} {
		t.Setenv(name, value)
	}
	s, err := parseFlags([]string{"--config", path, "-Dnacos.naming.clean.expired-metadata.expired-time=5000"},
		io.Discard)
	require.NoError(t, err)
	require.Equal(t, []string{"NACOS_CONSOLE_PORT", "db.user.0", "spring.datasource.platform"}, s.unused)
	require.Equal(t, node.DefaultAddress, s.Address)
	require.True(t, s.KeepSilent && s.ParamCheck.Off && s.Metrics)
	require.Equal(t,
		registry.Ages{EmptyService: 90 * time.Second, Metadata: 5 * time.Second, Copy: 90 * time.Second}, s.Ages)
	require.Equal(t, liveness.Intervals{EmptyServices: 30 * time.Second}, s.CleanEvery)
	require.Equal(t, 4096, s.ParamCheck.Metadata)
}

func TestWrongNacosSettings(t *testing.T) {
	const shortKey = "nacos.core.auth.enabled=true\nnacos.core.auth.server.identity.value=known\n" +
		"nacos.core.auth.plugin.nacos.token.secret.key=short"
	for content, problem := range map[string]string{
		"nacos.naming.expireInstance=perhaps": `: nacos.naming.expireInstance: ` +
			`"perhaps": must be true or false`,
		"nacos.naming.clean.empty-service.interval=1m": `"1m": must be a positive integer`,
		"server.port=${PORT_THAT_NOBODY_SET}":          "${PORT_THAT_NOBODY_SET} is not set; set it or give a default",
		"nacos.core.auth.enabled=true":                 "so nacos.core.auth.plugin.nacos.token.secret.key",
		"server.port=${server.port}":                   "${server.port} refers to itself",
		shortKey: "nacos.core.auth: secret_key: " +
			"must be at least 32 random bytes in Base64",
		"server.port=" + strings.Repeat("${server.port}", 20): "the placeholders expand to too much text",
		"nacos.server.ip=192.0.2.1":                           "--listen 0.0.0.0 is reachable from other machines",
	} {
		path := filepath.Join(t.TempDir(), "application.properties")
		require.NoError(t, os.WriteFile(path, []byte(content), 0o666))
		var said bytes.Buffer
		_, err := parseFlags([]string{"--config", path}, &said)
		require.Error(t, err, content)
		require.Contains(t, said.String(), problem)
	}
	_, err := parseFlags([]string{"--config", "nowhere"}, io.Discard)
	require.ErrorContains(t, err, "--config: ")
}

var update = flag.Bool("update", false, "regenerate the manual's table of settings")

// The manual has the table that the code has.
func TestManualListsSettings(t *testing.T) {
	const path = "../../docs/reference/node.md"
	const from, to = "<!-- settings: go test ./cmd/registry -run Manual -update -->\n",
		"<!-- end of settings -->"
	manual, err := os.ReadFile(path)
	require.NoError(t, err)
	before, rest, begins := strings.Cut(string(manual), from)
	listed, after, ends := strings.Cut(rest, to)
	require.True(t, begins && ends, "the page has the marks of the table")
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(before+from+nacosManual()+to+after), 0o666))
		return
	}
	require.Equal(t, nacosManual(), listed, "regenerate it: go test ./cmd/registry -run Manual -update")
}

// A node answers below the context path that its users have.
func TestContextPath(t *testing.T) {
	address := freeAddress(t)
	p := launchWith(t, address, []string{"--data", t.TempDir(), "--context-path", "/registry"})
	p.serves()
	for _, path := range []string{"/registry", "/nacos"} {
		status, body := asks("GET", "http://"+address+path+"/v1/ns/instance/list?serviceName=none", "")
		require.Equal(t, 200, status, body)
	}
	status, _ := asks("GET", "http://"+address+"/other/v1/ns/instance/list?serviceName=none", "")
	require.Equal(t, 404, status)
	require.Equal(t, 0, p.stop())
}

// nacosManual returns the manual's table of the settings.
func nacosManual() string {
	var table strings.Builder
	table.WriteString(
		"| in `application.properties` or after `-D` | in the Docker image | flag | meaning |\n" +
			"|---|---|---|---|\n")
	for _, setting := range nacosTable {
		flag := setting.flag
		if flag != "" {
			flag = "`--" + flag + "`"
		}
		fmt.Fprintf(&table, "| %s | %s | %s | %s |\n", quoted(setting.properties),
			quoted(setting.variables), flag, setting.what)
	}
	return table.String()
}

func quoted(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return "`" + strings.Join(names, "`, `") + "`"
}
