package repo

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/mod/modfile"
)

// root is the top of the repository. Each test goes there itself: the test cache would miss a move in TestMain.
const root = "../.."

// ownModule is the module's path before make module, which would rewrite it if it ended in a slash.
const ownModule = "muster"

// modulePath returns the path of the module in the current folder.
func modulePath(t *testing.T) string { return modfile.ModulePath([]byte(readText(t, "go.mod"))) }

// mentionedPath captures our files and packages in a text: "scenarios/defects_test.go", "catalog_*.go", "sim/trace".
// It skips muster/…, a failpoint or an import path, and ./…, a user's folder.
var mentionedPath = regexp.MustCompile(`(?:muster|\.)/\S+|([\w*.-]+(?:/[\w*.-]+)*\.go\b|` +
	`\b(?:checker|cmd|conformance|findings|model|nodes|registries|reports|scenarios|sim|simtest)/[\w/*.-]*\w)`)

// TestPathsInPackageDocsExist checks that the paths in package docs exist, relative to the package or the module root.
func TestPathsInPackageDocsExist(t *testing.T) {
	t.Chdir(root)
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

// Lines of Go end by column 120, a tab counting as four. A line may be longer for the sake of one long literal or URL.
// Grafts are exempt: they keep the signatures of what they replace.
func TestLinesAreShort(t *testing.T) {
	t.Chdir(root)
	listed, err := exec.Command("git", "ls-files", "*.go", ":!sim/*/_*").Output()
	if err != nil {
		t.Skip("SKIPPED: run this in a git checkout, with git installed")
	}
	if modulePath(t) != ownModule {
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
