package repo

import (
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Old files are upgraded as they are read, so no other code needs to know which release wrote them. A case for an old
// file shows by its comment.
func TestOnlyUpgradesKnowOfEarlierReleases(t *testing.T) {
	t.Chdir(root)
	mention := regexp.MustCompile(`(?i)\bolder\s+(build|run|folder|histor|baseline|journal)|\b(older|earlier)\s+release`)
	// model has the stored formats. The others speak of the releases of other programs, or of the node.
	exempt := []string{
		"model", "nodes", "registries", "sim", "cmd/registry", "internal/runner/findings", "scenarios/defects_nacos.go",
	}
	for _, f := range sourceFiles(t) {
		isExempt := slices.ContainsFunc(exempt, func(folder string) bool { return within(f.path, folder) })
		if isExempt || filepath.Base(f.path) == "upgrade.go" || strings.HasSuffix(f.path, "_test.go") {
			continue
		}
		syntax, err := parser.ParseFile(token.NewFileSet(), f.path, nil, parser.ParseComments)
		require.NoError(t, err)
		for _, comment := range syntax.Comments {
			if found := mention.FindString(comment.Text()); found != "" {
				t.Errorf("%s has a comment about %q; derive what old recordings lack in model/run/upgrade.go, or raise "+
					"measure.FiguresFormat so that old runs are judged again", f.path, found)
			}
		}
	}
}
