package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// documentedCommands returns the arguments of each muster command line in the code blocks and code spans of a page.
// It leaves out quoted arguments and those after --, which are meant for other programs.
func documentedCommands(page string) (commands [][]string) {
	var code []string
	for i, part := range strings.Split(page, "```") {
		if i%2 == 1 {
			code = append(code, strings.Split(strings.ReplaceAll(part, "\\\n", " "), "\n")...)
			continue
		}
		code = append(code, regexp.MustCompile("`[^`]*`").FindAllString(part, -1)...)
	}
	ignored := regexp.MustCompile("(?s)`|'[^']*'| # .*| -- .*")
	separator := regexp.MustCompile(`&&|[;|]`)
	invocation := regexp.MustCompile(`(?s)^\s*(?:\$ )?(?:\w+=\S+\s+)*(?:build/|go tool )?muster\s+(\S.*)`)
	for _, line := range code {
		for _, command := range separator.Split(ignored.ReplaceAllString(line, ""), -1) {
			if found := invocation.FindStringSubmatch(command); found != nil {
				commands = append(commands, strings.Fields(found[1]))
			}
		}
	}
	return commands
}

func TestDocumentedCommands(t *testing.T) {
	page := "Run `muster replay\nRUN --until 3s`, as muster says.\n```\n" +
		"A=b build/muster run . --with 'x --y' \\\n --for 1s -- --z # muster no\n" +
		"$ muster up etcd && go tool muster prune\n```\n"
	require.Equal(t, [][]string{
		{"replay", "RUN", "--until", "3s"}, {"run", ".", "--with", "--for", "1s"}, {"up", "etcd"}, {"prune"},
	}, documentedCommands(page))
}

func TestDocsNameRealCommandsAndFlags(t *testing.T) {
	root := newRoot()
	root.InitDefaultVersionFlag()
	checked := 0
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md", "examples/*.md"} {
		pages, err := filepath.Glob(filepath.Join("..", "..", pattern))
		require.NoError(t, err)
		for _, page := range pages {
			text, err := os.ReadFile(page)
			require.NoError(t, err)
			for _, words := range documentedCommands(string(text)) {
				if words[0] == "…" { // any command
					continue
				}
				checked++
				where := page + ": muster " + strings.Join(words, " ")
				command, _, err := root.Find(words[:1])
				if !assert.NoError(t, err, where) {
					continue
				}
				command.InitDefaultHelpFlag()
				for _, word := range words {
					if flag, ok := strings.CutPrefix(word, "--"); ok {
						name, _, _ := strings.Cut(flag, "=")
						assert.NotNil(t, command.Flags().Lookup(name), "%s: there is no flag --%s", where, name)
					}
				}
			}
		}
	}
	require.Greater(t, checked, 100)
}
