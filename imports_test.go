package muster_test

import (
	"encoding/json"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The folders of internal.
const (
	engine  = "internal/engine"
	story   = "internal/story"
	command = "internal/command"
	host    = "internal/host"
	tools   = "internal/tools"
	support = "internal/testing"
	visible = "internal/visible"
)

// importRules lists, for each folder, the folders that it may import besides itself. A folder includes its subfolders.
var importRules = map[string][]string{
	"model": {},
	"sim":   {},
	"nodes": {"model"},
	"checker": {
		"model", story, engine + "/facts", engine + "/linearizability", engine + "/minimize", engine + "/records",
		engine + "/verdict", engine + "/words", visible,
	},
	"reports": {
		engine + "/explanation",
		"model", "checker", story, engine + "/facts", engine + "/records", engine + "/regression",
		engine + "/signature", engine + "/words", visible,
	},
	"scenarios": {"model", "checker", "sim", "registries", engine, host, visible},
	"cmd": {
		"model", "sim", "nodes", "checker", "reports", "scenarios", "conformance", "findings", "registries", "sweep",
		engine, story, command, host,
	},
	// The queue distributes work without knowing what it is.
	"sweep": {},
	// Bugs of third-party servers: their releases as guests, and the scenarios that show the bugs.
	"findings": {"model", "checker", "sim", "scenarios", "registries"},
	// Drivers of third-party registries know neither the stages nor the workload.
	"registries": {"model"},
	// It replays recordings against simulated nodes, and against real ones.
	"conformance": {"model", "sim", "nodes", "scenarios", "registries", host},
	"packaging":   {"scenarios", "sim"},
	// Tests of other modules use it to simulate their programs and to judge a registry.
	"simtest": {"model", "checker", "sim", "scenarios", engine, host},

	// The engine runs and judges. It knows no command and no report.
	engine: {"model", "nodes/client", "checker", "sim", "scenarios", "findings", "registries", host, visible},
	// Stories read verdicts. They run nothing.
	story: {"model", "checker", engine + "/facts", engine + "/verdict", engine + "/words", visible},
	command: {
		"model", "sim", "nodes", "checker", "reports", "scenarios", "conformance", "findings", "registries", "sweep",
		engine, story, host, visible,
	},
	// This computer: its processes, terminal and builds. It judges nothing.
	host: {"model", "sim", "scenarios", "registries", visible},
	// No other folder may import the maintainers' tools.
	tools:   {"model", "sim", "nodes", "checker", "scenarios", "conformance", "registries", engine, host},
	support: {},
	visible: {},
}

// packageRules replaces the rule of its folder for a single package, which may then import only what is listed.
var packageRules = map[string][]string{
	// The catalog is the same on every stage, so it must not know one.
	"scenarios": {"model", "checker", engine + "/facts", engine + "/records"},
	// checker and the catalog import it.
	engine + "/records": {"model"},
	// The benchmarks also measure reports.
	"scenarios/bench": {"model", "checker", "sim", "scenarios", "reports", engine, host},
	// The programs that also run as guests must not know that they are simulated.
	"cmd/registry":          {"model", "nodes"},
	"cmd/workload":          {"model", "nodes", "registries"},
	"conformance/player":    {"model", "nodes"},
	"findings/clients":      {"model"},
	"findings/clients/nats": {"model", "findings/clients"},
	"findings/clients/etcd": {"model", "findings/clients"},
	"findings/clients/raft": {"model", "findings/clients"},
	// The bugs of registries' clients are provoked by a test, through the API that users have.
	command + "/find/discovery": {"model", "checker", "sim", "scenarios", "simtest", engine, host},
}

// within reports whether a package is in a folder or one of its subfolders.
func within(pack, folder string) bool { return strings.HasPrefix(pack+"/", folder+"/") }

// TestImportRules checks the import rules, in tests too. Every package may import the support of tests.
func TestImportRules(t *testing.T) {
	output, err := exec.Command("go", "list", "-json=ImportPath,Imports,TestImports,XTestImports", "./...").Output()
	require.NoError(t, err, "go list")
	packages := 0
	for decoder := json.NewDecoder(strings.NewReader(string(output))); decoder.More(); packages++ {
		var p struct {
			ImportPath                         string
			Imports, TestImports, XTestImports []string
		}
		require.NoError(t, decoder.Decode(&p))
		pack, ours := strings.CutPrefix(p.ImportPath, "muster/")
		if !ours {
			continue
		}
		var allowed []string
		for folder, rule := range importRules {
			if within(pack, folder) {
				allowed = append(slices.Clone(rule), folder)
			}
		}
		require.NotEmpty(t, allowed, "%s is in a new folder; add its rule to importRules", pack)
		if rule, own := packageRules[pack]; own {
			allowed = rule
		}
		if pack != "scenarios" { // the catalog's tests run it on stages, as cmd does
			p.Imports = slices.Concat(p.Imports, p.TestImports, p.XTestImports)
		}
		for _, path := range p.Imports {
			imported, ours := strings.CutPrefix(path, "muster/")
			if ours && imported != pack && !within(imported, support) {
				permits := func(folder string) bool { return within(imported, folder) }
				assert.True(t, slices.ContainsFunc(allowed, permits), "%s imports %s, but may import only %v",
					pack, imported, allowed)
			}
		}
	}
	require.Greater(t, packages, 10, "go list must see the whole repository")
}

// TestOnlyMainParsesFlags keeps command lines out of the packages that do the work.
func TestOnlyMainParsesFlags(t *testing.T) {
	output, err := exec.Command("go", "list", "-f", `{{if ne .Name "main"}}{{.ImportPath}} {{.Imports}}{{end}}`,
		"./...").
		Output()
	require.NoError(t, err, "go list")
	require.Contains(t, string(output), "muster/internal/engine/runner")
	for line := range strings.Lines(string(output)) {
		require.NotContains(t, line, "github.com/spf13/cobra")
	}
}

// TestMusterLinksLittle keeps the first build short. Large libraries belong in the programs that muster starts:
// registry clients in cmd/workload, and the queue server in cmd/queue.
func TestMusterLinksLittle(t *testing.T) {
	output, err := exec.Command("go", "list", "-deps", "./cmd/muster").Output()
	require.NoError(t, err, "go list")
	linked := strings.Fields(string(output))
	require.Contains(t, linked, "muster/registries/etcd")
	for _, path := range linked {
		for _, library := range []string{
			"go.etcd.io/", "go.uber.org/", "github.com/hashicorp/", "github.com/nats-io/nats-server",
		} {
			require.False(t, strings.HasPrefix(path, library),
				"%s is linked into muster; move the code that needs it to a program that muster starts", path)
		}
	}
}
