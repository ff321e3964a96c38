package source

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/system/fit"
	"muster/model/testing/slow"
	"muster/scenarios"
)

// printedCopy returns a built-in scenario as it is read from the file that muster scenarios prints, with a new name.
func printedCopy(t *testing.T, s scenarios.Scenario, edit func(*scenarios.Scenario)) scenarios.Scenario {
	s = s.AsCopy()
	s.Name = "copied-" + s.Name
	edit(&s)
	path := filepath.Join(t.TempDir(), "copy.yaml")
	require.NoError(t, os.WriteFile(path, []byte(s.YAML()), 0o666))
	read, err := scenarios.ReadFile(path)
	require.NoError(t, err)
	return read[0]
}

func TestAPrintedCopyIsFittedLikeItsOriginal(t *testing.T) {
	slow.Test(t, "it fits the catalog to every system")
	t.Chdir("../../../..")
	originals := slices.Concat(scenarios.Catalog(), scenarios.ApplicationCatalog())
	var copies []scenarios.Scenario
	for _, s := range originals {
		copies = append(copies, printedCopy(t, s, func(*scenarios.Scenario) {}))
	}
	identity := regexp.MustCompile(`copied-|"file":"[^"]*","copy_of":"[^"]*",`)
	compared := 0
	for name, spec := range everySystem() {
		// Each server in each placement, and each variant of muster's node. A campaign combines them all.
		isUsual := strings.Contains(name, "-plain-") || strings.HasPrefix(name, "own-") && !spec.Live
		resolved, err := spec.resolve()
		if err != nil || !slow.Size(isUsual, true) {
			continue
		}
		compared++
		for i, original := range originals {
			copied := identity.ReplaceAllString(recordOne(t, resolved, copies[i]), "")
			require.Equal(t, recordOne(t, resolved, original), copied, "%s on %s", original.Name, name)
		}
	}
	require.Greater(t, compared, 50)
}

func TestAnEditedCopyKeepsTheExpectationsThatItsUserWrote(t *testing.T) {
	original, err := scenarios.Find("leader-killed")
	require.NoError(t, err)
	resolved, err := Spec{Registry: "consul"}.Resolve()
	require.NoError(t, err)
	consul := resolved.Description
	require.False(t, consul.Promises(verdict.Kept))
	for name, c := range map[string]struct {
		edit   func(*scenarios.Scenario)
		judged bool
	}{
		"unchanged":          {func(*scenarios.Scenario) {}, false},
		"more nodes":         {func(s *scenarios.Scenario) { s.Cluster.Nodes = 5 }, false},
		"other expectations": {func(s *scenarios.Scenario) { s.Expect = s.Expect.Without(verdict.Durable) }, true},
		"no copy_of":         {func(s *scenarios.Scenario) { s.CopyOf = "" }, true},
	} {
		fitted, _, err := fit.Adapt(consul, printedCopy(t, original, c.edit))
		require.NoError(t, err, name)
		require.Equal(t, c.judged, fitted.Expect[verdict.Kept] == verdict.Holds, name)
	}
}

func TestAnEditedCopyRequiresNoViolationOfAnotherSystem(t *testing.T) {
	original, err := scenarios.Find("stale-local-reads")
	require.NoError(t, err)
	edited := printedCopy(t, original, func(s *scenarios.Scenario) { s.Cluster.Nodes = 5 })
	printedAgain := printedCopy(t, edited, func(*scenarios.Scenario) {})
	for _, s := range []scenarios.Scenario{edited, printedAgain} {
		asNacos, err := Spec{Variant: Variant{AsNacos: true}}.Resolve()
		require.NoError(t, err)
		fitted, _, err := fit.Adapt(asNacos.Description, s)
		require.NoError(t, err)
		require.Empty(t, fitted.Expect[verdict.LocalReads], s.Name)

		// A comparison saves the fitted scenario for its replay command.
		saved := filepath.Join(t.TempDir(), "saved.json")
		require.NoError(t, os.WriteFile(saved, []byte(fitted.Text()), 0o666))
		_, err = scenarios.ReadFile(saved)
		require.NoError(t, err, s.Name)
	}
}

func TestACopyMayBeRenamedThroughoutItsFile(t *testing.T) {
	original, err := scenarios.Find("leader-killed")
	require.NoError(t, err)
	renamed := printedCopy(t, original, func(s *scenarios.Scenario) { s.CopyOf = s.Name })
	require.Equal(t, original.Name, renamed.CopyOf)

	rewritten := printedCopy(t, original, func(s *scenarios.Scenario) {
		s.CopyOf = s.Name
		s.Claim = "Something else."
	})
	require.False(t, rewritten.ExpectsAsBuiltIn())
}
