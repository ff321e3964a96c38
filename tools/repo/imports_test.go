package repo

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// layers has the top folders, from the bottom. The two halves of internal count as layers of their own.
var layers = [][]string{
	{"model"},
	{"sim", "nodes", "registries", "checker"},
	{"scenarios", "reports"},
	{"internal/runner"},
	{"internal/search"},
	{"simtest"},
	{"cmd", "conformance", "tools", "packaging"},
}

// only narrows what the packages of a folder may import besides that folder.
var only = map[string][]string{
	// The simulator knows nothing of registries.
	"sim": {
		"model/cache", "model/filelock", "model/gocommand", "model/progress", "model/seeded", "model/testing",
		"model/words",
	},
	// The queue distributes work without knowing what it is.
	"internal/search/sweep": {"model/testing"},
	"nodes":                 {"model"},
	"registries":            {"model"},
	// Checkers and reports read what a run has recorded, whatever the stage.
	"checker": {"model", "reports/opening"}, // its tests read the table that the account gives
	"reports": {"model", "checker", "registries/checkout"},
	// The programs that also run as guests must not know that they are simulated.
	"cmd/registry":       {"model", "nodes"},
	"cmd/workload":       {"model", "nodes", "registries"},
	"conformance/player": {"model", "nodes"},
	"cmd/storeclients":   {"model", "registries", "cmd/workload/standalone"},
}

// knowNode lists the folders that may import muster's node. To all others it is one registry among many.
var knowNode = []string{"nodes", "conformance", "tools", "cmd"}

// within reports whether a package is in a folder or one of its subfolders.
func within(pack, folder string) bool { return strings.HasPrefix(pack+"/", folder+"/") }

// place returns the folder and the layer of a package, or "" if it has none.
func place(pack string) (folder string, layer int) {
	for i, folders := range layers {
		for _, f := range folders {
			if within(pack, f) {
				return f, i
			}
		}
	}
	return "", 0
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

// TestImportsGoDown checks the layers. A test may import higher layers, to try its package as they use it.
func TestImportsGoDown(t *testing.T) {
	t.Chdir(root)
	sideways := map[string][]string{} // the folders of its own layer that a folder imports
	for _, file := range sourceFiles(t) {
		folder, layer := place(file.pack)
		require.NotEmpty(t, folder, "%s is in no layer (docs/reference/architecture.md#layers)", file.pack)
		for _, imported := range file.imports() {
			other, otherLayer := place(imported)
			if other == folder || strings.HasSuffix(file.path, "_test.go") {
				continue
			}
			assert.LessOrEqual(t, otherLayer, layer, "%s imports %s, which is above it; move the shared code down, "+
				"or make the call from a higher layer", file.path, imported)
			if otherLayer == layer && !slices.Contains(sideways[folder], other) {
				sideways[folder] = append(sideways[folder], other)
			}
		}
	}
	var follow func(path ...string)
	follow = func(path ...string) {
		for _, next := range sideways[path[len(path)-1]] {
			require.NotContains(t, path, next, "these folders import each other in a circle")
			follow(append(path, next)...)
		}
	}
	for folder := range sideways {
		follow(folder)
	}
}

// TestFoldersKnowOnlyWhatTheyNeed checks the rules that are stricter than the layers. They hold for tests too.
func TestFoldersKnowOnlyWhatTheyNeed(t *testing.T) {
	t.Chdir(root)
	for _, file := range sourceFiles(t) {
		for _, imported := range file.imports() {
			permits := func(folder string) bool { return within(imported, folder) }
			for narrowed, allowed := range only {
				if within(file.pack, narrowed) && !permits(narrowed) {
					assert.True(t, slices.ContainsFunc(allowed, permits), "%s imports %s, but may import only %v",
						file.path, imported, allowed)
				}
			}
			if folder, _ := place(file.pack); permits("nodes") && !permits("nodes/client") {
				assert.Contains(t, knowNode, folder, "%s imports %s, a part of the node under test",
					file.path, imported)
			}
		}
	}
}

// TestOnlyMainParsesFlags keeps command lines out of the packages that do the work.
func TestOnlyMainParsesFlags(t *testing.T) {
	t.Chdir(root)
	output, err := exec.Command("go", "list", "-f", `{{if ne .Name "main"}}{{.ImportPath}} {{.Imports}}{{end}}`,
		"./...").
		Output()
	require.NoError(t, err, "go list")
	require.Contains(t, string(output), "muster/internal/runner")
	for line := range strings.Lines(string(output)) {
		require.NotContains(t, line, "github.com/spf13/cobra")
	}
}

// TestMusterLinksLittle keeps the first build short. Large libraries belong in the programs that muster starts:
// registry clients in cmd/workload, and the queue server in cmd/queue.
func TestMusterLinksLittle(t *testing.T) {
	t.Chdir(root)
	output, err := exec.Command("go", "list", "-deps", "./cmd/muster").Output()
	require.NoError(t, err, "go list")
	require.Contains(t, strings.Fields(string(output)), "muster/registries/etcd")
	for _, library := range []string{
		"go.etcd.io/", "go.uber.org/", "github.com/hashicorp/", "github.com/nats-io/nats-server",
		"github.com/magiconair/",
	} {
		assert.False(t, strings.Contains(string(output), "\n"+library),
			"muster links %s; move the code that needs it to a program that muster starts", library)
	}
}

func TestTheLeanBuildLeavesOutSearchesAndTheirLibraries(t *testing.T) {
	t.Chdir(root)
	output, err := exec.Command("go", "list", "-tags=minimal,lean", "-deps", "./cmd/muster").Output()
	require.NoError(t, err, "go list")
	require.Contains(t, strings.Fields(string(output)), "muster/cmd/muster/simulate")
	for _, part := range []string{
		"google.golang.org/", "github.com/nats-io/", "go/types", "muster/internal/search/explore", "muster/nodes/rpc",
	} {
		assert.False(t, strings.Contains(string(output), "\n"+part), "make simulate would compile %s", part)
	}
}

// TestSimtestNeedsNoFurtherModule keeps users' go.sum complete: their tests stop building if simtest gains a module.
func TestSimtestNeedsNoFurtherModule(t *testing.T) {
	t.Chdir(root)
	output, err := exec.Command("go", "-C", "examples/echo", "list", "-deps", "-test").CombinedOutput()
	require.NoError(t, err, "simtest must not need another module; remove the import that brings it in:\n%s", output)
	require.Contains(t, string(output), "muster/simtest\n")
}

// TestCommandsNeitherSearchNorStage keeps two kinds of work out of cmd: deciding which cases two builds run, and
// implementing a stage.
func TestCommandsNeitherSearchNorStage(t *testing.T) {
	t.Chdir(root)
	stageMethod := regexp.MustCompile(`(?m)^func \(.*\) Inject\(.*execution\.Injection`)
	for _, file := range sourceFiles(t) {
		if !within(file.pack, "cmd") || strings.HasSuffix(file.path, "_test.go") {
			continue
		}
		assert.NotContains(t, file.imports(), "internal/search/apidiff", "move %s to internal/search", file.path)
		source, err := os.ReadFile(file.path)
		require.NoError(t, err)
		assert.False(t, stageMethod.Match(source), "move the stage in %s to internal/runner", file.path)
	}
}
