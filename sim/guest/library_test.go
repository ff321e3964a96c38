package guest

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/cache"
	"muster/model/testing/slow"
	"muster/sim/graft"
)

var accept = flag.String("accept", "", "releases of Go for which releases.txt is rewritten, such as go1.27.3,go1.28.0")

// TestReleases shows that our part of the standard library fits each accepted release, which is fetched for it. With
// -accept, it shows what has changed from one release to the next, and accepts that.
func TestReleases(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	known, err := graft.ParseAccepted(releasesText)
	require.NoError(t, err)
	releases := known.Releases()
	if *accept != "" {
		known, releases = graft.Accepted{}, strings.Split(*accept, ",")
	}
	var before graft.Result
	for _, release := range releases {
		tools, err := findToolchain(t.Context(), ".", release)
		require.NoError(t, err)
		made, err := tools.graft()
		require.NoError(t, err)
		if *accept == "" {
			require.Empty(t, known.Changed(made.Touched), "%s is not what it was when it was accepted", release)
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

// TestAnotherGoIsFetched: a release whose library is not as ours need it is refused at once, by what has changed, and
// one that fits builds.
func TestAnotherGoIsFetched(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	const older = "go1.26.8"
	t.Setenv("GOTOOLCHAIN", older)
	known, err := graft.ParseAccepted(releasesText)
	require.NoError(t, err)
	fitting := known.Releases()[len(known)-1]

	var notes bytes.Buffer
	for range 2 { // it is said once
		tools, overlay, err := chooseToolchain(t.Context(), t.TempDir(), t.TempDir(), false, &notes)
		require.NoError(t, err)
		require.Equal(t, fitting, tools.Version)
		require.FileExists(t, overlay)
	}
	require.Regexp(t, `^muster: the standard library of `+older+` differs from `+fitting+
		` in .*: programs for simulated machines are built with `+fitting+`\n$`, notes.String())
}

// A library that cannot be grafted at all must also lead to another toolchain.
func TestALibraryThatCannotBeGraftedDoesNotFit(t *testing.T) {
	for want, source := range map[string]string{
		"the original no longer has": "package runtime\n",
		"expected declaration":       "package runtime\n\nenum Future {}\n",
	} {
		tools := toolchain{Root: t.TempDir(), Version: "go1.99.0"}
		require.NoError(t, writeOnce(filepath.Join(tools.Root, "src", "runtime", "proc.go"), []byte(source)))
		_, err := tools.library(t.TempDir(), false)
		require.ErrorAs(t, err, new(*otherLibrary))
		require.ErrorContains(t, err, want)
	}
}

// TestPlainLibrary: what is there only for speed can be left out, and nothing else is.
func TestPlainLibrary(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	tools, err := findToolchain(t.Context(), ".", "")
	require.NoError(t, err)
	replaced := func(plain bool) map[string]string {
		file, err := tools.library(t.TempDir(), plain)
		require.NoError(t, err)
		content, err := os.ReadFile(file)
		require.NoError(t, err)
		var list struct{ Replace map[string]string }
		require.NoError(t, json.Unmarshal(content, &list))
		return list.Replace
	}
	whole, plain := replaced(false), replaced(true)
	for file := range whole {
		if strings.Contains(filepath.ToSlash(file), "/internal/runtime/atomic/") {
			require.NotContains(t, plain, file)
		} else {
			require.Contains(t, plain, file)
		}
	}
	require.Less(t, len(plain), len(whole))
}

func TestLibrariesThatNobodyUsesGo(t *testing.T) {
	tools, err := findToolchain(t.Context(), ".", "")
	require.NoError(t, err)
	root := t.TempDir()
	guests := filepath.Join(root, "guests")
	file, err := tools.library(guests, false)
	require.NoError(t, err)
	require.NoError(t, os.Mkdir(filepath.Join(guests, "_library-old"), 0o777))
	longAgo := time.Now().AddDate(0, -1, 0)
	require.NoError(t, filepath.WalkDir(guests, func(path string, _ os.DirEntry, _ error) error {
		return os.Chtimes(path, longAgo, longAgo)
	}))
	_, err = tools.library(guests, false)
	require.NoError(t, err)
	cache.PruneGuests(root)
	require.NoDirExists(t, filepath.Join(guests, "_library-old"))
	require.FileExists(t, file, "it is in use now")
}
