package repo

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// layers is the order of the folders, from the bottom. A package belongs to the longest folder that contains it, and
// may import packages of that folder and of lower layers. Folders in one layer do not import each other.
var layers = [][]string{
	{"model", "internal/testing"},
	{"internal/base"},
	{"internal/host"},
	{"sim", "nodes", "registries", "sweep"},
	{"internal/inspect", "internal/sdkclient"},
	{"scenarios"},
	{"internal/stage"},
	{"internal/system"},
	{"scenarios/foreign"},
	{"scenarios/simulated", "scenarios/live"},
	{"checker"},
	{"internal/story"},
	{"internal/results"},
	{"reports", "conformance", "findings"},
	{"internal/harness/programs", "internal/harness/runs"},
	{"internal/system/source"},
	{"internal/system/open"},
	{"internal/harness"},
	{"scenarios/explore", "scenarios/compared", "scenarios/timings", "scenarios/bench", "simtest"},
	{"internal/command"},
	{"cmd", "packaging", "internal/tools", "internal/repo"},
	{"findings/clients"}, // programs
}

// exception is an import of a higher layer that a released name forces.
type exception struct {
	from   []string // packages or single files
	to     string
	reason string
	// calls lists all that may be called or converted to. If it is nil, anything may.
	calls []string
}

var exceptions = []exception{
	{
		from: []string{"checker/story.go"}, to: "internal/story",
		reason: "checker.Tell and checker.Advise are released, and a verdict's reason includes the advice",
	},
	{
		from: []string{
			"scenarios", "internal/system", "internal/system/fit", "internal/system/storecase",
		},
		to: "checker",
		reason: "released fields of a scenario have the checker's types, a run records its tolerances, and " +
			"Execution.Input returns the checker's input; but only package runner judges a run",
		calls: []string{
			"Conditions", "DefaultBounds", "Property", "Tolerance", "RecordTolerances", "SystemTolerances",
			"ImpactNames", "NewInput", "ReadInput", "ReadWords",
		},
	},
}

var harnessImports = []string{
	"model", "internal/base", "internal/host", "sim", "nodes/client", "registries", "internal/inspect", "scenarios",
	"internal/stage", "checker", "internal/results", "findings", "internal/system", "internal/harness",
}

// only narrows what the packages of a folder may import besides that folder.
var only = map[string][]string{
	// It knows nothing of registries.
	"sim":   {"internal/base/filelock", "internal/host/gocommand", "internal/host/progress"},
	"sweep": {}, // the queue distributes work without knowing what it is
	"nodes": {"model"},
	"registries": {
		"model", "internal/base/checkout", "internal/base/filelock", "internal/base/serverlog", "internal/host/guard",
	},
	// Checkers and reports read what a run has recorded, whatever the stage.
	"checker":          {"model", "internal/base", "internal/story"},
	"internal/story":   {"model", "internal/base", "checker"},
	"internal/results": {"model", "internal/base", "checker", "internal/story"},
	"reports":          {"model", "internal/base", "checker", "internal/story", "internal/results"},
	// The harness knows no report, and of muster's node only its client.
	"internal/harness": harnessImports,
	"internal/system":  harnessImports,
	// The programs that also run as guests must not know that they are simulated.
	"cmd/registry":       {"model", "nodes"},
	"cmd/workload":       {"model", "nodes", "registries"},
	"conformance/player": {"model", "nodes"},
	"findings/clients":   {"model", "registries", "cmd/workload/standalone"},
}

// plumbing maps an internal package to the public packages that may import it, whatever the other rules say. They share
// it with the harness or a tool, and it must not become a public API. None of them is a part of the node's program.
var plumbing = map[string][]string{
	"internal/base/apiroute": {"model/api"},
	"internal/base/apistep":  {"nodes/golden/replay"},
	"internal/sdkclient":     {"nodes/client/connected", "nodes/golden/replay"},
}

// knowNode lists the folders that may import muster's node. To all others it is one registry among many.
var knowNode = []string{"nodes", "conformance", "internal/sdkclient", "internal/command", "internal/tools", "cmd"}

// within reports whether a package is in a folder or one of its subfolders.
func within(pack, folder string) bool { return strings.HasPrefix(pack+"/", folder+"/") }

// place returns the folder and the layer of a package, or "" if it has none.
func place(pack string) (folder string, layer int) {
	for i, folders := range layers {
		for _, f := range folders {
			if within(pack, f) && len(f) > len(folder) {
				folder, layer = f, i
			}
		}
	}
	return folder, layer
}

// sourceFile is a Go file of the main module.
type sourceFile struct {
	pack, path string // relative to the root
	syntax     *ast.File
}

func sourceFiles(t *testing.T) (files []sourceFile) {
	output, err := exec.Command("go", "list", "-find",
		"-json=ImportPath,GoFiles,IgnoredGoFiles,TestGoFiles,XTestGoFiles", "./...").Output()
	require.NoError(t, err, "go list")
	for decoder := json.NewDecoder(strings.NewReader(string(output))); decoder.More(); {
		var p struct {
			ImportPath                                         string
			GoFiles, IgnoredGoFiles, TestGoFiles, XTestGoFiles []string
		}
		require.NoError(t, decoder.Decode(&p))
		pack := strings.TrimPrefix(p.ImportPath, "muster/")
		for _, name := range slices.Concat(p.GoFiles, p.IgnoredGoFiles, p.TestGoFiles, p.XTestGoFiles) {
			path := filepath.Join(pack, name)
			syntax, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ImportsOnly)
			require.NoError(t, err)
			files = append(files, sourceFile{pack, path, syntax})
		}
	}
	require.Greater(t, len(files), 1000, "go list must see the whole repository")
	return files
}

// imports returns the packages of this module that the file imports.
func (f sourceFile) imports() (packages []string) {
	for _, spec := range f.syntax.Imports {
		path, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it
		if pack, ours := strings.CutPrefix(path, "muster/"); ours {
			packages = append(packages, pack)
		}
	}
	return packages
}

// callsOf returns the names of a package that a file calls.
func callsOf(t *testing.T, path, pack string) (names []string) {
	syntax, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	require.NoError(t, err)
	for node := range ast.Preorder(syntax) {
		if call, ok := node.(*ast.CallExpr); ok {
			if selector, ok := call.Fun.(*ast.SelectorExpr); ok {
				if name, ok := selector.X.(*ast.Ident); ok && name.Name == filepath.Base(pack) {
					names = append(names, selector.Sel.Name)
				}
			}
		}
	}
	return names
}

// TestImportsGoDown checks the layers. A test may import higher layers, to try its package as they use it.
func TestImportsGoDown(t *testing.T) {
	t.Chdir(root)
	used := map[string]bool{}
	for _, file := range sourceFiles(t) {
		folder, layer := place(file.pack)
		require.NotEmpty(t, folder, "%s is in a new folder; add it to layers", file.pack)
		for _, imported := range file.imports() {
			if slices.Contains(plumbing[imported], file.pack) {
				continue
			}
			for narrowed, allowed := range only {
				permits := func(folder string) bool { return within(imported, folder) }
				if within(file.pack, narrowed) && !permits(narrowed) && !permits("internal/testing") {
					assert.True(t, slices.ContainsFunc(allowed, permits), "%s imports %s, but may import only %v",
						file.path, imported, allowed)
				}
			}
			if within(imported, "nodes") && !within(imported, "nodes/client") {
				assert.Contains(t, knowNode, folder, "%s imports %s, a part of the node under test",
					file.path, imported)
			}
			other, otherLayer := place(imported)
			buildsPrograms := file.path == "scenarios/module.go" && imported == "internal/host/gocommand"
			if file.pack == "scenarios" && !buildsPrograms && !strings.HasSuffix(file.path, "_test.go") {
				assert.Contains(t, []string{"model", "internal/testing", "internal/base", "checker"}, other,
					"%s imports %s, but scenarios must be the same on every stage", file.path, imported)
			}
			if other == folder || otherLayer < layer || strings.HasSuffix(file.path, "_test.go") {
				continue
			}
			i := slices.IndexFunc(exceptions, func(e exception) bool {
				return e.to == imported && (slices.Contains(e.from, file.pack) || slices.Contains(e.from, file.path))
			})
			if i < 0 {
				t.Errorf("%s imports %s, which is not below it; move the shared code down, or make the call from a "+
					"higher layer (docs/reference/architecture.md#packages)", file.path, imported)
				continue
			}
			used[file.pack], used[file.path] = true, true
			if e := exceptions[i]; e.calls != nil {
				for _, name := range callsOf(t, file.path, imported) {
					if !slices.Contains(e.calls, name) {
						t.Errorf("%s calls %s.%s, but may call only %v: %s", file.path, imported, name,
							e.calls, e.reason)
					}
				}
			}
		}
	}
	for _, e := range exceptions {
		for _, from := range e.from {
			assert.True(t, used[from], "%s no longer imports %s; remove the exception", from, e.to)
		}
	}
}

// TestTheNodeBuildsAlone lets users copy model, nodes and cmd/registry into a module of their own.
func TestTheNodeBuildsAlone(t *testing.T) {
	t.Chdir(root)
	// Folders do not depend on the module's path, which make module changes.
	const ownFolder = "{{if and .Module .Module.Main}}{{slice .Dir (len .Module.Dir)}}{{end}}"
	output, err := exec.Command("go", "list", "-deps", "-f", ownFolder, "./cmd/registry").Output()
	require.NoError(t, err, "go list")
	require.Contains(t, string(output), "\n/nodes/rpc\n")
	require.NotRegexp(t, "(?m)^/internal/", string(output), "the node must not need a package of plumbing")
}

// TestOnlyMainParsesFlags keeps command lines out of the packages that do the work.
func TestOnlyMainParsesFlags(t *testing.T) {
	t.Chdir(root)
	output, err := exec.Command("go", "list", "-f", `{{if ne .Name "main"}}{{.ImportPath}} {{.Imports}}{{end}}`,
		"./...").
		Output()
	require.NoError(t, err, "go list")
	require.Contains(t, string(output), "muster/internal/harness/runner")
	for line := range strings.Lines(string(output)) {
		require.NotContains(t, line, "github.com/spf13/cobra")
	}
}

// TestMusterLinksLittle keeps the first build short. Large libraries belong in the programs that muster starts:
// registry clients in cmd/workload, and the queue server in cmd/queue. The starter has only what muster simulate needs.
func TestMusterLinksLittle(t *testing.T) {
	t.Chdir(root)
	for tags, libraries := range map[string][]string{
		"": {"go.etcd.io/", "go.uber.org/", "github.com/hashicorp/", "github.com/nats-io/nats-server",
			"github.com/magiconair/"},
		"minimal,starter": {
			"google.golang.org/", "github.com/nats-io/", "github.com/google/pprof", "go/types", "encoding/gob",
			"github.com/tetratelabs/wazero/internal/engine",
			"muster/scenarios/explore", "muster/internal/harness/reduce", "muster/internal/command/trace",
		},
	} {
		output, err := exec.Command("go", "list", "-deps", "-tags="+tags, "./cmd/muster").Output()
		require.NoError(t, err, "go list")
		require.Contains(t, strings.Fields(string(output)), "muster/registries/etcd")
		for _, library := range libraries {
			assert.False(t, strings.Contains(string(output), "\n"+library), "muster with the tags %q links %s; move "+
				"the code that needs it to a program that muster starts, or keep it out of the starter", tags, library)
		}
	}
}

// TestSimtestNeedsNoFurtherModule keeps users' go.sum complete: their tests stop building if simtest gains a module.
func TestSimtestNeedsNoFurtherModule(t *testing.T) {
	t.Chdir(root)
	output, err := exec.Command("go", "-C", "examples/echo", "list", "-deps", "-test").CombinedOutput()
	require.NoError(t, err, "simtest must not need another module; remove the import that brings it in:\n%s", output)
	require.Contains(t, string(output), "muster/simtest\n")
}
