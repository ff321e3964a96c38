package repo

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

// asksForKind matches a line that asks which kind of system is under test, or where it runs.
var asksForKind = regexp.MustCompile(strings.Join([]string{
	// It asks outright.
	`\.Is\((system\.)?(Kind[A-Z]|AnyNode|AnyRegistry)|\.IsSimulated\(\)|Placement\.Stage [!=]=`,
	// It tests a flag that names a system.
	`\b(s|c|f|m|e|spec|Spec|options|chosen)\.(Node|Registry|System|Finding)(\+[\w.+]+)? [!=]= (""|nil)`,
	`len\([\w.]*\b(s|spec|Spec)\.Target\) [>=]=? 0`,
	`(if |case |return |&& |\|\| |!)([\w.]*\.)?(s|spec|Spec|space|Server)\.(Live|AsNacos|ImitatesNacos)\b`,
	// It tests a value that only one kind has.
	`(\b(registry|[dD]river|File\(\)|server|OwnCase|Programs|Release)|if release|\.file) [!=]= nil|\.Release; release`,
	`Clients\.(Scenario|Case)\b.* [!=]= nil|(Server\.ID|[pP]rogram\.Package)\b.* [!=]= ""`,
	`programs\.node [!=]= ""|facts\.Name [!=]= "`,
	`(ok|err) :?= .*\.(Bug|builtIn)\(\)`,
	// It uses another name for one of these tests.
	`([pP]rograms\.OwnNode|\.speaksNacos)\(\)|\bs\.otherNode\b|Can\.(AwaitNodes|RestoreDefaults)\b[^=]*$`,
}, "|"))

// Code should read a system.Description, or ask what the system can do. The lines that ask for its kind must not
// become more. A new capability that follows from the kind alone belongs in asksForKind.
func TestNoMoreLinesAskForTheKindOfSystem(t *testing.T) {
	slow.Test(t, "it matches every line of the harness against many patterns")
	const count = 179
	t.Chdir(root)
	folders := []string{"cmd/muster", "internal", "scenarios", "simtest", "tools"}
	var asking []string
	for _, file := range sourceFiles(t) {
		isHarness := slices.ContainsFunc(folders, func(folder string) bool { return within(file.pack, folder) })
		if !isHarness || strings.HasSuffix(file.path, "_test.go") {
			continue
		}
		text, err := os.ReadFile(file.path)
		require.NoError(t, err)
		for i, line := range strings.Split(string(text), "\n") {
			if asksForKind.MatchString(line) {
				asking = append(asking, fmt.Sprintf("%s:%d: %s", file.path, i+1, strings.TrimSpace(line)))
			}
		}
	}
	require.NotEmpty(t, asking)
	require.LessOrEqual(t, len(asking), count,
		"read the description instead (internal/runner/system/capabilities.go):\n%s",
		strings.Join(asking, "\n"))
}
