package muster_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// importRules lists, for each top-level folder, the others that it may import.
var importRules = map[string][]string{
	"model":     {},
	"sim":       {},
	"nodes":     {"model"},
	"checker":   {"model"},
	"reports":   {"model", "checker", "internal"},
	"scenarios": {"model", "checker", "sim", "registries", "internal"},
	"cmd": {
		"model", "sim", "nodes", "checker", "reports", "scenarios", "conformance", "findings", "registries", "sweep",
		"internal",
	},
	// Packages that users are not meant to import: the engine, and the logic of each command.
	"internal": {
		"model", "sim", "nodes", "checker", "reports", "scenarios", "conformance", "findings", "registries", "sweep",
	},
	// The queue distributes work without knowing what it is.
	"sweep": {},
	// Bugs of third-party servers: their releases as guests, and the scenarios that show the bugs.
	"findings": {"model", "checker", "sim", "scenarios", "registries"},
	// Drivers of third-party registries know neither the stages nor the workload.
	"registries": {"model"},
	// It replays recordings against simulated nodes, and against real ones.
	"conformance": {"model", "sim", "nodes", "scenarios", "registries", "internal"},
	"packaging":   {"scenarios", "sim"},
	// Tests of other modules use it to simulate their programs and to judge a registry.
	"simtest": {"model", "checker", "sim", "scenarios", "internal"},
}

// packageRules overrides importRules for packages whose rule differs from that of their folder.
var packageRules = map[string][]string{
	// The catalog is the same on every stage, so it must not know one.
	"muster/scenarios": {"model", "checker"},
	// The benchmarks also measure reports.
	"muster/scenarios/bench": {"model", "checker", "sim", "reports", "internal"},
	// The programs that also run as guests must not know that they are simulated.
	"muster/cmd/registry":          {"model", "nodes"},
	"muster/cmd/workload":          {"model", "nodes", "registries"},
	"muster/conformance/player":    {"model", "nodes"},
	"muster/findings/clients":      {"model"},
	"muster/findings/clients/nats": {"model"},
	"muster/findings/clients/etcd": {"model"},
	"muster/findings/clients/raft": {"model"},
	// The engine runs and judges. Presentation is built on top of it.
	"muster/internal/engine/system":    {"model", "checker", "sim", "scenarios", "findings", "registries"},
	"muster/internal/engine/runner":    {"model", "checker", "sim", "scenarios"},
	"muster/internal/engine/signature": {"model", "checker"},
	// checker imports it.
	historyReader: {"model"},
	// The bugs of registries' clients are provoked by a test, through the API that users have.
	"muster/internal/command/find/discovery": {"model", "checker", "sim", "scenarios", "simtest"},
}

// slowSwitch is exempt from the rules, because any folder may have slow tests. It imports nothing of ours.
const slowSwitch = "muster/internal/testing/slow"

// saltSwitch is exempt too, because any folder may turn a seed into random numbers. It imports nothing of ours.
const saltSwitch = "muster/internal/testing/salt"

// historyReader may also be imported by checker and scenarios. It is a faster form of a function of model/run.
const historyReader = "muster/internal/engine/records"

// belowChecker are the internal packages that checker may import.
var belowChecker = []string{"muster/internal/engine/linearizability", "muster/internal/engine/minimize"}

// TestImportRules checks the import rules, in tests too.
func TestImportRules(t *testing.T) {
	output, err := exec.Command("go", "list", "-json=ImportPath,Imports,TestImports,XTestImports", "./...").Output()
	require.NoError(t, err, "go list")
	decoder := json.NewDecoder(strings.NewReader(string(output)))
	packages := 0
	for decoder.More() {
		var p struct {
			ImportPath                         string
			Imports, TestImports, XTestImports []string
		}
		require.NoError(t, decoder.Decode(&p))
		folder := folderOf(p.ImportPath)
		if folder == "" {
			continue
		}
		packages++
		allowed, known := importRules[folder]
		require.Truef(t, known, "%s: new folder %q: add its import rule to repository_test.go", p.ImportPath, folder)
		if fewer, ok := packageRules[p.ImportPath]; ok {
			allowed = fewer
		}
		for kind, imports := range map[string][]string{"imports": p.Imports, "its test imports": p.TestImports,
			"its external test imports": p.XTestImports} {
			for _, imported := range imports {
				to := folderOf(imported)
				if to == "" || imported == slowSwitch || imported == saltSwitch ||
					folder == "checker" && slices.Contains(belowChecker, imported) ||
					imported == historyReader && (folder == "checker" || folder == "scenarios") ||
					to == folder && (folder != "scenarios" || kind != "imports" || p.ImportPath != "muster/scenarios") {
					continue
				}
				if kind != "imports" && p.ImportPath == "muster/scenarios" {
					continue // the catalog's tests run it on stages, as cmd does
				}
				require.Containsf(t, allowed, to, "%s %s %s: folder %q may import only %v", p.ImportPath,
					kind, imported, folder, allowed)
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

// mentionedPath captures our files and packages in a text: "scenarios/defects_test.go", "catalog_*.go", "sim/trace".
// It skips muster/…, a failpoint or an import path, and ./…, a user's folder.
var mentionedPath = regexp.MustCompile(`(?:muster|\.)/\S+|([\w*.-]+(?:/[\w*.-]+)*\.go\b|` +
	`\b(?:checker|cmd|conformance|findings|model|nodes|registries|reports|scenarios|sim|simtest)/[\w/*.-]*\w)`)

// TestPathsInPackageDocsExist checks that the paths in package docs exist, relative to the package or the module root.
func TestPathsInPackageDocsExist(t *testing.T) {
	output, err := exec.Command("git", "ls-files", "--cached", "--others", "--exclude-standard", "doc.go", "*/doc.go").
		Output()
	require.NoError(t, err)
	docs := strings.Fields(string(output))
	require.Greater(t, len(docs), 10)
	for _, doc := range docs {
		text, err := os.ReadFile(doc)
		require.NoError(t, err)
		for _, found := range mentionedPath.FindAllStringSubmatch(string(text), -1) {
			name := found[1]
			if name == "" {
				continue
			}
			here, err := filepath.Glob(filepath.Join(filepath.Dir(doc), name))
			require.NoError(t, err, name)
			top, err := filepath.Glob(name)
			require.NoError(t, err, name)
			assert.NotEmpty(t, append(here, top...), "%s names %s, which does not exist", doc, name)
		}
	}
}

// folderOf returns the top-level folder of one of our packages. It returns "" for the root and for other modules.
func folderOf(importPath string) string {
	below, ours := strings.CutPrefix(importPath, "muster/")
	if !ours {
		return ""
	}
	folder, _, _ := strings.Cut(below, "/")
	return folder
}

// Lines of Go end by column 120, a tab counting as four. A line may be longer for the sake of one long literal or URL.
// Grafts are exempt: they keep the signatures of what they replace.
func TestLinesAreShort(t *testing.T) {
	listed, err := exec.Command("git", "ls-files", "*.go", ":!sim/*/_*").Output()
	if err != nil {
		t.Skip("SKIPPED: run this in a git checkout, with git installed")
	}
	if module, err := os.ReadFile("go.mod"); err != nil || strings.Contains(strings.Fields(string(module))[1], "/") {
		t.Skip("SKIPPED: run this before make module, which lengthens the paths in the sources")
	}
	unbreakable := regexp.MustCompile(`"[^"]{90,}"|\x60[^\x60]{90,}|\S{90,}`)
	for path := range strings.FieldsSeq(string(listed)) {
		source, err := os.ReadFile(path)
		if err != nil || strings.Contains(string(source), "DO NOT"+" EDIT") {
			continue // deleted, or generated
		}
		for i, line := range strings.Split(strings.ReplaceAll(string(source), "\t", "    "), "\n") {
			if width := len([]rune(line)); width > 120 && !unbreakable.MatchString(line) {
				t.Errorf("%s:%d has %d columns", path, i+1, width)
			}
		}
	}
}
