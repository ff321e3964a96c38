package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const sample = `package p

func (c *counter) add(n int) {
	if n < 9 && c.open {
		c.sum += n
	}
	c.logger.Info("added", "large", n > 5)
	if defect.On(twice) {
		c.sum += n
	}
	other := n
	panic(other)
}
`

func TestMutantsChangeOnlyLogic(t *testing.T) {
	all, err := mutantsOf("p.go", sample)
	require.NoError(t, err)
	tree := t.TempDir()
	file := filepath.Join(tree, "p.go")
	require.NoError(t, os.WriteFile(file, []byte(sample), 0o666))
	var got []string
	for _, m := range all {
		require.NoError(t, m.while(tree, func() error {
			edited, err := os.ReadFile(file)
			for line := range strings.Lines(string(edited)) {
				if !strings.Contains(sample, line) {
					got = append(got, strings.TrimSpace(line))
				}
			}
			return err
		}))
	}
	require.Equal(t, []string{
		"if !(n < 9 && c.open) {", "if ((n < 9) || (c.open)) {", "if ((n) <= (9)) && c.open {",
		"if false { c.sum += n }",
	}, got)

	moved, err := mutantsOf("p.go", "// A comment moves all lines.\n"+sample)
	require.NoError(t, err)
	require.Equal(t, all[0].name(), moved[0].name())
}

func TestOnlyBranchesThatNeedADefectAreSkipped(t *testing.T) {
	all, err := mutantsOf("p.go", `package p

func f() {
	if a && defect.On(x) { skipped() } else { otherwise() }
	if r.Imitates(x) || n.broken.read { skipped() } else if b { next() }
	if !defect.On(x) { usual() }
	if c || config.Imitate.Has(x) { either() }
	switch {
	case a && r.imitate.Has(x): skipped()
	case defect.On(x), d: shared()
	default: last()
	}
}`)
	require.NoError(t, err)
	var got []string
	for _, m := range all {
		got = append(got, m.change+": "+m.code)
	}
	require.Equal(t, []string{
		"deleted: otherwise()", "negated: b", "deleted: next()", "negated: !defect.On(x)", "deleted: usual()",
		"negated: c || config.Imitate.Has(x)", "|| to &&: c || config.Imitate.Has(x)", "deleted: either()",
		"deleted: shared()", "deleted: last()",
	}, got)
}

func TestEachUnnoticeableMutantIsDrawn(t *testing.T) {
	drawn, err := node{changed: "../.."}.mutants(2027)
	require.NoError(t, err)
	for line := range strings.Lines(unnoticeable) {
		if name, _, labelled := strings.Cut(line, " "); labelled && name != "#" {
			isLabelled := func(c change) bool { return c.folder == name && c.unnoticeable }
			assert.True(t, slices.ContainsFunc(drawn, isLabelled),
				"seed 2027 no longer draws %s; remove its line from unnoticeable.txt", name)
		}
	}
}

func TestTheSeedDrawsTheMutants(t *testing.T) {
	names := func(seed uint64) (names []string) {
		drawn, err := node{changed: "../.."}.mutants(seed)
		require.NoError(t, err)
		for _, c := range drawn {
			require.Regexp(t, `^[a-z]{6}$`, c.folder, "the folder must not depend on the line")
			names = append(names, c.name)
		}
		return names
	}
	first := names(1)
	require.Len(t, first, mutantCount)
	require.Equal(t, first, names(1))
	require.NotEqual(t, first, names(2))
}
