package unchecked

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/graft"
)

var accept = flag.String("accept", "",
	"releases of wazero to regenerate releases.txt for, such as v1.11.0,v1.12.0")

func TestPrepare(t *testing.T) {
	into := t.TempDir()
	for range 2 { // the second time, it is there already
		flags, err := Prepare(t.Context(), "../../..", into)
		require.NoError(t, err)
		require.Equal(t, []string{"-tags=unchecked,minimal", "-modfile=" + filepath.Join(into, "fast.mod")}, flags)

		out, err := run(t.Context(), "../../..", "list", "-m", "-f", "{{.Replace.Path}}", flags[1], wazeroPath)
		require.NoError(t, err)
		require.FileExists(t, filepath.Join(strings.TrimSpace(string(out)), "experimental", "unchecked_revision.go"))
	}
	left, err := filepath.Glob(filepath.Join(into, "*"))
	require.NoError(t, err)
	require.Len(t, left, 3, "wazero, fast.mod and fast.sum")
}

// TestWazeroReleases shows that our part of wazero fits each accepted release. With -accept, it shows what has
// changed from one release to the next, and accepts that.
func TestWazeroReleases(t *testing.T) {
	known, err := graft.ParseAccepted(releasesText)
	require.NoError(t, err)
	releases := known.Releases()
	if *accept != "" {
		known, releases = graft.Accepted{}, strings.Split(*accept, ",")
	}
	var before graft.Result
	for _, release := range releases {
		folder, err := download(t.Context(), ".", release)
		require.NoError(t, err)
		made, err := graftWazero(folder)
		require.NoError(t, err)
		if *accept == "" {
			require.Empty(t, known.Changed(made.Touched))
			continue
		}
		if before.Touched != nil {
			t.Log(graft.Difference(before.Touched, made.Touched))
		}
		known.Accept(release, made.Touched)
		before = made
	}
	if *accept != "" {
		require.NoError(t, os.WriteFile("releases.txt", []byte(known.String()), 0o644))
	}
}
