package find

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/cmd/muster/find/discovery"
	"muster/internal/runner/findings"
	"muster/model/markdown"
)

//go:generate go test -vet=off -run ^TestManualListsEveryBug$ . -update

var update = flag.Bool("update", false, "rewrite the tables of bugs in docs/reference/findings.md")

func TestManualListsEveryBug(t *testing.T) {
	const file = "../../../docs/reference/findings.md"
	servers := markdown.Header("`muster find`", "what users lost", "affected", "fixed")
	for _, bug := range findings.All() {
		servers += serverRow(bug)
	}
	clients := markdown.Header("`muster find`", "what users lost", "affected", "control")
	for _, bug := range discovery.All() {
		clients += clientRow(bug)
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

func TestRefusedTableLeavesNoPage(t *testing.T) {
	for _, name := range []string{"etcd", "etcd#1"} {
		file := filepath.Join(t.TempDir(), "new.md")
		require.ErrorContains(t, Finder{}.Tabulate(t.Context(), file, 1, name), name)
		require.NoFileExists(t, file)
	}
}
