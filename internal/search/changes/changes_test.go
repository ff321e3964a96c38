package changes

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/coverage"
	"muster/sim"
	"muster/sim/guest"
)

// runSubject returns the subject's only file, its blocks, and what a run without arguments reaches.
func runSubject(t *testing.T) (_ guest.Source, _ coverage.Blocks, reached coverage.Set) {
	built, err := guest.Build(t.Context(), guest.Options{Package: "./testdata/subject", Cache: "../../../build/guests"})
	require.NoError(t, err)
	program, err := sim.Load(t.Context(), built)
	require.NoError(t, err)
	program, err = coverage.Packages{}.Probe(t.Context(), program)
	require.NoError(t, err)
	w, err := sim.New(sim.Options{})
	require.NoError(t, err)
	defer w.Close()
	_, err = w.Boot("m", program)
	require.NoError(t, err)
	require.NoError(t, w.Run(time.Second))
	for _, hit := range w.Hits(program) {
		reached.Add(hit.Probe)
	}
	blocks, err := coverage.BlocksOf(t.Context(), program)
	require.NoError(t, err)
	sources, err := built.Sources(t.Context())
	require.NoError(t, err)
	return sources[0], blocks, reached
}

func TestTargets(t *testing.T) {
	subject, blocks, reached := runSubject(t)
	content, err := os.ReadFile(subject.Path)
	require.NoError(t, err)
	for _, c := range []struct {
		name, is, was, defect string
		// blocks holds the first lines of the changed blocks.
		blocks    []int
		unreached string
	}{
		{name: "comments and wrapping", is: "(s.name, same(n))", was: "( // both\ns.name,\nsame(n),\n)"},
		{name: "statement", is: "served", was: "done", blocks: []int{32}},
		{name: "two lines", is: `ing"`, was: `ed"`, blocks: []int{29}, unreached: ":29-30 in serve"},
		{name: "deleted line", is: "s.retries)", was: "s.retries)\nreturn", blocks: []int{29},
			unreached: ":31 in serve"},
		{name: "deleted last line", is: "\t}\n}", was: "}\ns.name = ``\n}", blocks: []int{18}},
		{name: "constant of a constant", is: "= 10", was: "= 11", blocks: []int{29}, unreached: ":7 in unit"},
		{name: "field", is: "retries int", was: "retries int8", blocks: []int{29}, unreached: ":14 in retries"},
		{name: "function without code", is: "return n", was: "return -n", blocks: []int{27}},
		{name: "defect", defect: "main/slow", blocks: []int{18}},
	} {
		t.Run(c.name, func(t *testing.T) {
			// The base has the code in another file, and in another version of the module.
			base := guest.Source{
				Path: filepath.Join(t.TempDir(), "old.go"),
				Name: strings.NewReplacer("/internal", "@v1.0.0/internal", "main.go", "old.go").Replace(subject.Name),
			}
			require.NoError(t, os.WriteFile(base.Path, []byte(strings.ReplaceAll(string(content), c.is, c.was)), 0o666))
			found, err := Between([]guest.Source{base}, []guest.Source{subject}, strings.Fields(c.defect))
			require.NoError(t, err)
			targets := found.Targets(blocks)
			var lines []int
			for _, b := range targets.Changed {
				lines = append(lines, b.Begin.Line)
			}
			require.Equal(t, c.blocks, lines)
			require.Equal(t, len(lines) > 0, len(targets.Near) > 0)
			_, ranges := targets.Unreached(reached)
			require.Equal(t, c.unreached, strings.TrimPrefix(strings.Join(ranges, ", "), subject.Name))
			require.Equal(t, targets.Lines(), found.Targets(nil).Unmeasured)
		})
	}
}

func TestEditedLinesOfRandomEdits(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 300 {
		var was, is []line
		var want []int
		deleted, last := false, 1+random.IntN(60)
		for number := 1; number <= last; number++ {
			l, edit := line{number, []string{fmt.Sprint("@@ +", number)}}, random.IntN(12)
			if edit == 0 && number < last && (len(want) == 0 || want[len(want)-1] < number-1) {
				was, deleted = append(was, l), true
				continue
			}
			if is = append(is, l); edit != 1 {
				was = append(was, l)
			}
			if edit == 1 || deleted {
				want, deleted = append(want, number), false
			}
		}
		require.Equal(t, want, editedLines(was, is))
	}
}

func TestChangesOutsideTheLinesOfTheNewBuildCount(t *testing.T) {
	build := func(code, embedded string) []guest.Source {
		folder := t.TempDir()
		source := guest.Source{Path: filepath.Join(folder, "p.go"), Name: "p/p.go"}
		require.NoError(t, os.WriteFile(source.Path, []byte("package p\n"+code), 0o666))
		require.NoError(t, os.Mkdir(filepath.Join(folder, "my data"), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(folder, "my data", "a.txt"), []byte(embedded), 0o666))
		return []guest.Source{source}
	}
	const draws, embeds = "\nfunc f() {\nrand.Read(nil)\n}", "import \"embed\"\n//go:embed %s\nvar files embed.FS"
	for name, c := range map[string]struct {
		was, is string
		lines   int
	}{
		"deleted init":          {"func init() {\nprintln()\n}", "", 3},
		"deleted method":        {"type T int\nfunc (T) String() string { return `` }", "type T int", 1},
		"deleted field":         {"type T struct{ A, B int; C int }", "type T struct{ A, B int }", 1},
		"deleted variable":      {"var registered = register()", "", 1},
		"deleted and unused":    {"import \"os\"\nconst c = 1\ntype T int\nfunc f() { os.Exit(c) }", "", 0},
		"another package":       {`import "math/rand"` + draws, `import "crypto/rand"` + draws, 1},
		"another major version": {`import "math/rand"` + draws, `import "math/rand/v2"` + draws, 1},
		"another, by an alias":  {`import rand "a/b"` + draws, `import rand "a/c"` + draws, 1},
		"another, oddly named":  {`import "a/b"` + draws, `import "a/c"` + draws, 2},
		"regrouped imports":     {`import "math/rand"` + draws, "import (\n\"math/rand\"\n)" + draws, 0},
		"new blank import":      {"", `import _ "expvar"`, 1},
		"deleted blank import":  {`import _ "expvar"`, "", 1},
		"embedded file":         {fmt.Sprintf(embeds, "*/a.txt"), fmt.Sprintf(embeds, "*/a.txt"), 1},
		"embedded folder":       {fmt.Sprintf(embeds, `"all:my data"`), fmt.Sprintf(embeds, `"all:my data"`), 1},
		"same embedded file":    {fmt.Sprintf(embeds, "p.go"), fmt.Sprintf(embeds, "p.go"), 0},
	} {
		t.Run(name, func(t *testing.T) {
			found, err := Between(build(c.was, "old"), build(c.is, "new"), nil)
			require.NoError(t, err)
			require.Equal(t, c.lines, found.Targets(nil).Unmeasured)
		})
	}
}
