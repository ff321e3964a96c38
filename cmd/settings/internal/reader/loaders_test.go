package reader

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/seeded"
	"muster/model/spelling"
	"muster/model/testing/slow"
	"muster/registries"
	"muster/registries/fetch"
)

// start is one way to start a server. Its loader gets a folder with these parts, and muster a compose file.
type start struct {
	file, content             string
	variables, options, flags []string
}

// write writes the folder of each start, and returns their parent.
func write(t *testing.T, starts []start) string {
	parent := t.TempDir()
	for i, s := range starts {
		folder := filepath.Join(parent, strconv.Itoa(i))
		require.NoError(t, os.Mkdir(folder, 0o777))
		for name, lines := range map[string][]string{
			"variables": s.variables, "options": s.options, "flags": s.flags, cmp.Or(s.file, "none"): {s.content},
		} {
			require.NoError(t, os.WriteFile(filepath.Join(folder, name), []byte(strings.Join(lines, "\n")), 0o666))
		}
	}
	return parent
}

// sample returns the file that muster reads. program is the command line before the flags, apart from Java's options.
func (s start) sample(t *testing.T, registry string, program ...string) sample {
	if len(s.variables)+len(s.options)+len(s.flags) == 0 && s.file != "" {
		return sample{registry, s.file, s.content}
	}
	command := []string{program[0]}
	for _, option := range s.options {
		command = append(command, "-D"+option)
	}
	type object = map[string]any
	service := object{"environment": s.variables, "command": append(append(command, program[1:]...), s.flags...)}
	if s.file != "" {
		service["configs"] = []object{{"source": "own", "target": "/conf/" + s.file}}
	}
	text, err := json.Marshal(object{
		"services": object{"server": service}, "configs": object{"own": object{"content": s.content}},
	})
	require.NoError(t, err)
	return sample{registry, "compose.yaml", strings.ReplaceAll(string(text), "$", "$$")}
}

// compare requires that muster passes on exactly what a loader has printed for each sample, or else refuses the sample.
// defaults holds what the loader prints for a setting that is not set.
func compare(t *testing.T, loader *exec.Cmd, all []sample, names []string, defaults map[string]string) {
	output, err := loader.Output()
	require.NoError(t, err)
	var loaded [][]string
	for line := range strings.Lines(string(output)) {
		if fields := strings.Fields(line); len(fields) > 0 && fields[0] == "case" {
			loaded = append(loaded, fields[1:])
		}
	}
	require.Len(t, loaded, len(all))
	var agreed, bothRefuse, onlyMuster int
	for i, s := range all {
		f, err := readText(t, s.registry, s.name, []byte(s.content))
		_, invalid := registries.Assess(registryNamed(t, s.registry), registries.Tuning{Settings: f.Safe})
		leavesOpen := len(f.Undecided) > 0 || strings.Contains(summaryOf(f), "write the value in cluster.settings")
		refuses, isRefused := err != nil || invalid != nil || leavesOpen, strings.Join(loaded[i], "") == "refused"
		switch {
		case refuses && isRefused:
			bothRefuse++
		case refuses:
			onlyMuster++
			t.Logf("only muster refuses: %v %v %v", err, invalid, f.Undecided)
		case assert.False(t, isRefused, "only the server refuses\n%s", s.content):
			agreed++
			var want, got []string
			for _, name := range names {
				text := cmp.Or(f.Safe[name], defaults[name])
				if length, err := time.ParseDuration(text); err == nil && text != "0" {
					text = length.String()
				}
				if text != "" {
					got = append(got, name+"="+text)
				}
			}
			want = loaded[i]
			assert.ElementsMatch(t, want, got, s.content)
		}
	}
	t.Logf("of %d cases, %d agree, both refuse %d, and only muster refuses %d",
		len(all), agreed, bothRefuse, onlyMuster)
	assert.Less(t, onlyMuster, len(all)/10)
	assert.Greater(t, agreed, len(all)/3)
}

// dice draws the parts of cases.
type dice struct{ *rand.Rand }

func (d dice) pick(choices ...string) string { return choices[d.IntN(len(choices))] }

// mostly returns the usual choice three times in four.
func (d dice) mostly(usual string, others ...string) string {
	if d.IntN(4) > 0 {
		return usual
	}
	return d.pick(others...)
}

// some calls a function for a few of some names.
func (d dice) some(names []string, draw func(name string)) {
	for range d.IntN(4) {
		draw(d.pick(names...))
	}
}

func variableOf(name string) string {
	return strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(name))
}

func TestReaderAgreesWithEtcdsLoaders(t *testing.T) {
	slow.Campaign(t, "TestFilesGiveTheSettingsThatTheServerWouldUse")
	defaults := map[string]string{
		"election-timeout": "1000", "heartbeat-interval": "100", "pre-vote": "true", "snapshot-count": "10000",
		"grpc-keepalive-interval": "2h", "raft-read-timeout": "5s", "auto-compaction-retention": "0",
		"experimental-snapshot-catchup-entries": "5000",
	}
	names := strings.Fields(`election-timeout heartbeat-interval pre-vote snapshot-count grpc-keepalive-interval
		raft-read-timeout auto-compaction-retention experimental-snapshot-catchup-entries`)
	d := dice{rand.New(rand.NewPCG(seeded.Salted(3), 0))}
	valueOf := func(name string, inFile bool) string {
		switch {
		case name == "pre-vote":
			return d.mostly("false", "no", "Off", "yes", "n", "0", "F", "FALSE", `"false"`, "oFF")
		case name == "heartbeat-interval":
			return d.mostly("150", "0x20", "0100", "1e2", "1_5_0", `"150"`, "150.0", "150ms")
		case name == "auto-compaction-retention":
			return d.mostly("5m0s", "1")
		case strings.HasSuffix(name, "interval") || name == "raft-read-timeout":
			if inFile {
				return d.mostly("20000000000", "20s", "2e10")
			}
			return d.mostly("20s", "20000", "1m30s")
		}
		return strconv.Itoa(2000 + d.IntN(3000))
	}
	var starts []start
	var all []sample
	for len(starts) < 1000 {
		var s start
		if d.IntN(2) == 0 {
			s.file, s.content = "etcd.yml", "name: default\n"
			d.some(names, func(name string) {
				key := d.mostly(name, strings.ToUpper(name), strings.ReplaceAll(name, "-", "_"),
					"ETCD_"+variableOf(name), strings.Replace(name, "catchup", "catch-up", 1), "--"+name)
				s.content += d.mostly("", "", "---\n") + key + ": " + valueOf(name, true) + "\n"
			})
		} else {
			s.flags = []string{"--name=default"}
			d.some(names, func(name string) {
				variable := d.mostly("ETCD_"+variableOf(name), "ETCD_"+name, strings.ToLower("ETCD_"+variableOf(name)))
				s.variables = append(s.variables, variable+"="+d.mostly(valueOf(name, false), valueOf(name, false), ""))
			})
			d.some(names, func(name string) {
				flag := d.mostly("--"+name, "-"+name, "-"+name, "--"+strings.ReplaceAll(name, "-", "_"))
				s.flags = append(s.flags, strings.Fields(flag+d.pick("=", " ")+valueOf(name, false))...)
			})
		}
		starts = append(starts, s)
		all = append(all, s.sample(t, "etcd", "etcd"))
	}
	module := t.TempDir()
	source, err := os.ReadFile("testdata/loaders/etcd.go.txt")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(module, "main.go"), source, 0o666))
	version := registryNamed(t, "etcd").Facts().Versions[0]
	require.NoError(t, os.WriteFile(filepath.Join(module, "go.mod"),
		[]byte("module loader\n\ngo 1.26\n\nrequire go.etcd.io/etcd/server/v3 v"+version+"\n"), 0o666))
	build := exec.CommandContext(t.Context(), "go", "build", "-mod=mod", "-trimpath", "-o", "loader")
	build.Dir = module
	output, err := build.CombinedOutput()
	require.NoError(t, err, string(output))
	program := filepath.Join(module, "loader")
	loader := exec.CommandContext(t.Context(), program, write(t, starts), fmt.Sprint(len(starts)))
	compare(t, loader, all, names, defaults)
}

// springStart draws a start with some of a server's settings.
func (d dice) springStart(names []string) start {
	spelt := func(name string) string {
		camel := strings.Split(name, "-")
		for i := 1; i < len(camel); i++ {
			camel[i] = strings.ToUpper(camel[i][:1]) + camel[i][1:]
		}
		return d.mostly(name, strings.Join(camel, ""), strings.ReplaceAll(name, "-", "_"), strings.ToLower(name),
			strings.ToUpper(name), strings.ReplaceAll(name, "-", "."), strings.ReplaceAll(name, "-", ""))
	}
	valueOf := func(name string) string {
		last := spelling.Letters(name)
		if strings.HasSuffix(last, "instance") || strings.HasSuffix(last, "preservation") {
			return d.pick("true", "false", "on", "off", "yes", "No", "1", "0")
		}
		number := strconv.Itoa(6000 + d.IntN(3000))
		return d.mostly(number, "${OTHER:"+number+"}", "${my.other-value:"+number+"}")
	}
	s, assign, divider := start{file: "application.properties"}, "=", "#---\n"
	if d.IntN(2) == 0 {
		s.file, assign, divider = "application.yml", ": ", "---\n"
	}
	line := func(name, text string) {
		if assign == ": " && strings.ContainsAny(text, "!&") {
			text = strconv.Quote(text)
		}
		s.content += name + assign + text + "\n"
	}
	settings := func() {
		written := map[string]bool{} // muster refuses two spellings in one document
		d.some(names, func(name string) {
			if key := spelt(name); !written[name] {
				written[name] = true
				line(key, valueOf(name))
			}
		})
	}
	line("server.port", "1")
	for _, own := range strings.Fields("active include default group.a group.b") {
		if d.IntN(3) == 0 {
			line("spring.profiles."+own, d.pick("a", "b", "c", "a,c", "${PROFILE:b}"))
		}
	}
	if d.IntN(4) == 0 {
		line(d.pick("my.other-value", "OTHER", "my.otherValue"), "5555")
	}
	settings()
	for range d.IntN(4) {
		s.content += d.mostly("", "", "# a comment\n") + divider + d.mostly("", "", "# a comment\n")
		if d.IntN(5) == 0 {
			line("spring.config.activate.on-cloud-platform", "kubernetes")
		} else {
			line("spring.config.activate.on-profile", d.pick("a", "b", "default", "!a", "a & c", "b,c", "!(a | b)",
				"(a & !c) | b"))
		}
		settings()
	}
	if d.IntN(3) == 0 {
		return s
	}
	for _, i := range d.Perm(len(names))[:d.IntN(4)] {
		name := names[i]
		variable := d.pick(variableOf(name), variableOf(spelt(name)), spelt(name),
			strings.ReplaceAll(spelt(name), ".", "_"))
		s.variables = append(s.variables, variable+"="+valueOf(name))
	}
	s.variables = append(s.variables, d.pick("OTHER=4444", "MY_OTHER_VALUE=3333", "MY_OTHERVALUE=2222", "PROFILE=c",
		"SPRING_PROFILES_ACTIVE=b", "SPRING_MAIN_CLOUD_PLATFORM=kubernetes", "SPRING_PROFILES_INCLUDE=a", "TZ=UTC",
		`SPRING_APPLICATION_JSON={"`+names[0]+`":7777}`))
	if name := d.pick(names...); d.IntN(2) == 0 {
		s.options = []string{spelt(name) + "=" + valueOf(name)}
	}
	if name := d.pick(names...); d.IntN(3) == 0 {
		s.flags = []string{"--" + spelt(name) + "=" + valueOf(name)}
	}
	return s
}

func TestReaderAgreesWithSpringsLoader(t *testing.T) {
	slow.Campaign(t, "TestFilesGiveTheSettingsThatTheServerWouldUse")
	for _, c := range []struct{ registry, boot, lookup, names string }{
		{"nacos", "2.7.18", "environment", `nacos.naming.client.expired.time nacos.naming.expireInstance
			nacos.naming.clean.empty-service.expired-time nacos.core.protocol.distro.data.sync.delayMs
			nacos.core.protocol.raft.data.election_timeout_ms`},
		{"eureka", "3.5.6", "binder", `eureka.server.eviction-interval-timer-in-ms
			eureka.server.enable-self-preservation eureka.server.registry-sync-retries`},
	} {
		t.Run(c.registry, func(t *testing.T) {
			d, names := dice{rand.New(rand.NewPCG(seeded.Salted(4), 0))}, strings.Fields(c.names)
			var starts []start
			var all []sample
			for len(starts) < 300 {
				s := d.springStart(names)
				starts = append(starts, s)
				all = append(all, s.sample(t, c.registry, "java", "-jar", c.registry+"-server.jar"))
			}
			folder, quiet := t.TempDir(), func(string) {}
			starter := fetch.Coordinates("org.springframework.boot:spring-boot-starter:" + c.boot)
			require.NoError(t, fetch.Maven(t.Context(), quiet, folder, fetch.Java{Needs: []fetch.Coordinates{starter}}))
			source, err := os.ReadFile("testdata/loaders/Loader.java")
			require.NoError(t, err)
			require.NoError(t, fetch.Compile(t.Context(), quiet, folder, "Loader", string(source)))
			archives, err := fetch.ClassPath(folder)
			require.NoError(t, err)
			arguments := []string{
				"-XX:TieredStopAtLevel=1", "-cp", archives, "Loader", write(t, starts), fmt.Sprint(len(starts)),
				c.lookup,
			}
			compare(t, exec.CommandContext(t.Context(), "java", append(arguments, names...)...), all, names, nil)
		})
	}
}
