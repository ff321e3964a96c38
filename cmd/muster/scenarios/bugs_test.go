package scenarios

import (
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/cmd/muster/explore/discovery"
	"muster/internal/runner/findings"
	"muster/model/markdown"
)

//go:generate go test -vet=off -run ^TestManualListsEveryBug$ . -update

var update = flag.Bool("update", false, "rewrite the tables of bugs in docs/reference/findings.md")

func TestManualListsEveryBug(t *testing.T) {
	const file = "../../../docs/reference/findings.md"
	servers := markdown.Header("`--registry`", "what users lost", "affected", "`@fixed`")
	for _, bug := range findings.All() {
		fixed := bug.Fixed.Version
		if fixed == bug.Has.Version {
			fixed = "`" + strings.TrimPrefix(bug.Fixed.Settings, bug.Has.Settings+", ") + "`"
		}
		servers += markdown.Row(linkTo(bug.Name, bug.Source), bug.Lost, bug.Has.Version, fixed)
	}
	clients := markdown.Header("`--registry`", "what users lost", "affected", "`@fixed`")
	for _, bug := range discovery.All() {
		clients += markdown.Row(linkTo(bug.Name, bug.Source), bug.Lost, bug.Affected, bug.Control())
	}
	for name, table := range map[string]string{"servers": servers, "clients": clients} {
		begin := "<!-- " + name + ": written by make generate -->\n"
		if *update {
			require.NoError(t, markdown.Update(file, begin, func(string) string { return table }))
		}
		manual, err := os.ReadFile(file)
		require.NoError(t, err)
		require.Contains(t, string(manual), begin+table+markdown.TableEnd, "run make generate")
	}
}

func linkTo(text, url string) string { return "[" + text + "](" + url + ")" }

func TestEveryBugAndStoreIsListed(t *testing.T) {
	var list strings.Builder
	require.NoError(t, ListBugs(&list))
	for _, f := range append(findings.All(), findings.Stores()...) {
		require.Contains(t, list.String(), "\n"+f.Name+" ")
	}
	for _, b := range discovery.All() {
		require.Contains(t, list.String(), "\n"+b.Name+" ")
	}
}
