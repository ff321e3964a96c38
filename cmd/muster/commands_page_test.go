package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"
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

// commandsPage returns the reference of the commands in Markdown: an index, and then the help of each.
func commandsPage(root *cobra.Command) string {
	var index, sections strings.Builder
	common := commonFlags(root)
	index.WriteString("# Commands and flags\n\n" +
		"`make generate` writes this page from what each command prints for `--help`. " +
		"`muster --version` names the build,\nand `muster completion --help` shows how to complete commands in " +
		"your shell.\n")
	for _, group := range root.Groups() {
		fmt.Fprintf(&index, "\n| %s | |\n|---|---|\n", strings.TrimSuffix(group.Title, ":"))
		for _, c := range root.Commands() {
			if c.GroupID != group.ID || c.Hidden {
				continue
			}
			fmt.Fprintf(&index, "| [`%s`](#muster-%[1]s) | %s |\n", c.Name(), c.Short)
			fmt.Fprintf(&sections, "\n## muster %s\n\n```\n%s\n\n%s\n```\n\n%s", c.Name(), c.UseLine(), c.Example,
				helpAsMarkdown(c.Long))
			sections.WriteString(flagsSection(c, common))
		}
	}
	fmt.Fprintf(&sections, "\n## Common flags\n\n```text\n%s```\n", common.FlagUsagesWrapped(120))
	return index.String() + sections.String()
}

// flagsSection describes a command's own flags, and names the common ones.
func flagsSection(c *cobra.Command, common *pflag.FlagSet) (section string) {
	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	var names []string
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if shared := common.Lookup(f.Name); shared != nil && helpOf(shared) == helpOf(f) {
			names = append(names, "`--"+f.Name+"`")
		} else {
			own.AddFlag(f)
		}
	})
	if flags := own.FlagUsagesWrapped(120); flags != "" {
		section = "\n```text\n" + flags + "```\n"
	}
	if len(names) > 0 {
		section += "\n[Common flags](#common-flags): " + strings.Join(names, ", ") + "\n"
	}
	return section
}

// commonFlags returns the flags for which at least three commands have the same help.
func commonFlags(root *cobra.Command) *pflag.FlagSet {
	common, uses := pflag.NewFlagSet("", pflag.ContinueOnError), map[string]int{}
	for _, c := range root.Commands() {
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if uses[helpOf(f)]++; uses[helpOf(f)] == 3 && !f.Hidden && common.Lookup(f.Name) == nil {
				common.AddFlag(f)
			}
		})
	}
	return common
}

func helpOf(f *pflag.Flag) string {
	return fmt.Sprint(f.Name, f.Shorthand, f.Usage, f.DefValue, f.Hidden)
}

var (
	indentedLines = regexp.MustCompile(`(?m)(^  .*\n)+`)
	markup        = regexp.MustCompile("[\\\\`*<\\[]")
	flagInHelp    = regexp.MustCompile(`\B--[a-z][a-z-]*`)
	pageInHelp    = regexp.MustCompile(`\bdocs/([\w/-]+\.md)`)
)

// helpAsMarkdown keeps the layout of indented lines, marks flags as code and links to the manual's pages.
func helpAsMarkdown(help string) string {
	var text strings.Builder
	help += "\n"
	tables := indentedLines.FindAllString(help, -1)
	for i, prose := range indentedLines.Split(help, -1) {
		prose = flagInHelp.ReplaceAllString(markup.ReplaceAllString(prose, `\$0`), "`$0`")
		text.WriteString(pageInHelp.ReplaceAllString(prose, "[$1](../$1)"))
		if i < len(tables) {
			text.WriteString("```text\n" + tables[i] + "```\n")
		}
	}
	return text.String()
}
