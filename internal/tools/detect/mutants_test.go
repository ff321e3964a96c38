package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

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

func TestTheSeedDrawsTheMutants(t *testing.T) {
	names := func(seed uint64) (names []string) {
		drawn, err := node{changed: "../../.."}.mutants(seed)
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
