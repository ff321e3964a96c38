package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"muster/model/markdown"
)

//go:generate go test -vet=off -run ^TestCommandsPageIsCurrent$ . -update

func TestCommandsPageIsCurrent(t *testing.T) {
	const file = "../../docs/reference/commands.md"
	want := commandsPage(newRoot())
	if *update {
		require.NoError(t, os.WriteFile(file, []byte(want), 0o666))
	}
	got, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, want, string(got), "run make generate")
}

const commandsIntroduction = "# Commands\n\n" +
	"**A command's `--help` is its reference**, with its examples, flags and exit codes. " +
	"This page is an\nindex, which `make generate` writes. `muster --version` names the build, and " +
	"`muster completion --help` shows how to\ncomplete commands in your shell.\n"

// pageOfCommand has the page of the manual that says most about a command, relative to docs/reference.
var pageOfCommand = map[string]string{
	"scenarios":   "../scenarios.md",
	"simulate":    "../scenarios.md",
	"explore":     "explore.md",
	"sweep":       "sweeps.md",
	"worker":      "sweeps.md",
	"live":        "../your-cluster.md",
	"conformance": "conformance.md",
	"up":          "registries.md",
	"registries":  "registries.md",
	"explain":     "../debugging.md",
	"replay":      "../debugging.md",
	"shrink":      "../debugging.md",
	"report":      "results.md",
	"compare":     "comparing.md",
	"test":        "../existing-tests.md",
	"run":         "machines.md",
	"build":       "machines.md",
}

// commandsPage returns an index of the commands in Markdown. It leaves to --help what that says.
func commandsPage(root *cobra.Command) string {
	var page strings.Builder
	page.WriteString(commandsIntroduction)
	for _, group := range root.Groups() {
		fmt.Fprintf(&page, "\n## %s\n", strings.TrimSuffix(group.Title, ":"))
		for _, c := range root.Commands() {
			if c.GroupID != group.ID || c.Hidden {
				continue
			}
			summary := c.Short
			if link, found := pageOfCommand[c.Name()]; found {
				summary += fmt.Sprintf(" ([more](%s))", link)
			}
			fmt.Fprintf(&page, "\n### muster %s\n\n%s.\n", c.Name(), summary)
		}
	}
	return page.String() + "\n## Common flags\n\nThese flags choose the system under test.\n\n" +
		commonFlagsTable(root)
}

var commonFlags = []string{
	"as-nacos", "consumer", "defect", "node", "provider", "registry", "settings", "system", "target",
}

// commonFlagsTable says which commands take each flag that chooses the system under test.
func commonFlagsTable(root *cobra.Command) string {
	flagsByCommands := map[string][]string{}
	for _, flag := range commonFlags {
		var commands []string
		for _, c := range root.Commands() {
			if f := c.Flags().Lookup(flag); f != nil && !f.Hidden { // a hidden one is there to be refused
				commands = append(commands, c.Name())
			}
		}
		key := strings.Join(commands, ", ")
		flagsByCommands[key] = append(flagsByCommands[key], "`--"+flag+"`")
	}
	table := markdown.Header("flags", "commands")
	for _, commands := range slices.Sorted(maps.Keys(flagsByCommands)) {
		table += markdown.Row(strings.Join(flagsByCommands[commands], ", "), commands)
	}
	return table
}
