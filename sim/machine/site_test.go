package machine

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestStandardPackagesAreKnown fails when a release of Go adds a package.
func TestStandardPackagesAreKnown(t *testing.T) {
	const withCode = "{{if .GoFiles}}{{.ImportPath}}{{end}}"
	packages, err := exec.CommandContext(t.Context(), "go", "list", "-find", "-f", withCode, "std").Output()
	require.NoError(t, err)
	for _, path := range strings.Fields(string(packages)) {
		require.True(t, Frame{File: path + "/file.go"}.Standard(), "add %s to standard.txt", path)
	}
	for _, file := range []string{
		"shop/main.go", "./main.go", "go.etcd.io/bbolt@v1.4.3/db.go", "database/main.go", "index/internal/tree/tree.go",
	} {
		require.False(t, Frame{File: file}.Standard(), file)
	}
}

func TestSitesNeedNoVersion(t *testing.T) {
	frame := Frame{File: "github.com/hashicorp/raft@v1.7.3/state.go", Line: 7}
	for site, matches := range map[string]bool{
		frame.Site(): true, "raft/state.go:7": true, "./state.go:07": true, "github.com/hashicorp/raft": true,
		"hashicorp/": true, "raft@v1.7.3": true, "raft@v1.7.2": false, "raft/state.go:70": false, "state": false,
	} {
		require.NoError(t, CheckSite(site))
		require.Equal(t, matches, frame.Matches(site), site)
	}
}
