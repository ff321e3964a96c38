package main

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/exit"
)

func TestSpellingsOfVersionAndHelp(t *testing.T) {
	for standard, others := range map[string][]string{
		"--version":       {"version", "-version", "-V", "-v"},
		"--help":          {"-help", "-?", "/?", "usage", "help version", "version --help"},
		"simulate --help": {"simulate -help", "simulate -?", "simulate help", "-help simulate", "--help simulate"},
	} {
		_, want, _ := invoke(t, strings.Fields(standard)...)
		for _, line := range others {
			code, got, _ := invoke(t, strings.Fields(line)...)
			assert.Equal(t, exit.OK, code, line)
			assert.Equal(t, want, got, line)
		}
	}
}

func TestArgumentsMayBeNamedHelpOrVersion(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("help", 0o777))
	for _, line := range []string{"check help", "simulate version", "run . -- -help", "test -v", "__complete -h"} {
		assert.Equal(t, strings.Fields(line), withStandardSpelling(strings.Fields(line)))
	}
}
