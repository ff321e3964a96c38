package packaging

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// The go command would compile every package again for a program with other flags.
func TestMakeBuildsAllProgramsWithTheSameFlags(t *testing.T) {
	environment := []string{"GOFLAGS=", "MAKEFLAGS=", "CHECKED="}
	said := shell(t, root(t), environment,
		`make -s -o build/fast.mod build 'go_build=echo $$GOFLAGS' 'first_build=$(go_build)'`)
	flags := regexp.MustCompile(`-gcflags=\S+ -ldflags=\S+`).FindAllString(said, -1)
	require.Len(t, flags, 3)
	require.Equal(t, []string{flags[0], flags[0], flags[0]}, flags)
}
