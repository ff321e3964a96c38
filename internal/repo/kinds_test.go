package repo

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// asksForKind matches a line that asks which kind of system is under test: it tests a flag that names one, or whether
// there is a driver, a system file or a finding.
var asksForKind = regexp.MustCompile(strings.Join([]string{
	`\b(s|c|f|m|e|spec|Spec|space|Space|options|chosen)\.(Node|Registry|System|Finding)(\+[\w.+]+)? [!=]= (""|nil)`,
	`\b(s|space|Space)\.Hunt [!=]= nil`,
	`len\([\w.]*\b(s|spec|Spec)\.Target\) [>=]=? 0`,
	`(if |case |return |&& |\|\| |!)([\w.]*\.)?(s|spec|Spec|space)\.(Live|AsNacos)\b`,
	`[tT]hirdParty\(\)`,
	`(\b(registry|[dD]river|File\(\)|[rR]elease|server)|\.file) [!=]= nil`,
	`(ok|hunts) :?= .*\.Bug\(\)`,
	`Placement\.Stage [!=]=|origin\(\) ==`,
}, "|"))

// Code should ask a system.Description what the system can do. Few lines need to know more, to make that description.
func TestFewLinesAskForTheKindOfSystem(t *testing.T) {
	const limit = 40
	t.Chdir(root)
	folders := []string{
		"cmd/muster", "internal/command", "internal/harness", "internal/stage", "internal/system", "internal/tools",
		"scenarios", "simtest",
	}
	var asking []string
	for _, file := range sourceFiles(t) {
		isHarness := slices.ContainsFunc(folders, func(folder string) bool { return within(file.pack, folder) })
		if !isHarness || strings.HasSuffix(file.path, "_test.go") {
			continue
		}
		text, err := os.ReadFile(file.path)
		require.NoError(t, err)
		for i, line := range strings.Split(string(text), "\n") {
			if mayAsk(line) && asksForKind.MatchString(line) {
				asking = append(asking, fmt.Sprintf("%s:%d: %s", file.path, i+1, strings.TrimSpace(line)))
			}
		}
	}
	require.NotEmpty(t, asking)
	require.Less(t, len(asking), limit, "ask for a capability instead (internal/system/capabilities.go):\n%s",
		strings.Join(asking, "\n"))
}

// mayAsk saves most of the time of asksForKind.
func mayAsk(line string) bool {
	parts := []string{`= ""`, "= nil", "Target)", ".Live", ".AsNacos", "Party", "Bug()", "Stage ", "origin"}
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(line, part) })
}
