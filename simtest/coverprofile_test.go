package simtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

// The flags apply to a whole process, so this test starts itself.
func TestCoverProfile(t *testing.T) {
	slow.Test(t, "it builds a guest with probes")
	if os.Getenv("SIMTEST_SUBJECT") != "" {
		t.Run("connects", func(t *testing.T) {
			Run(t, func(w *World) {
				w.Boot("server", "./testdata/echo", ":7")
				_, err := w.Dial("tcp", "server:7")
				require.NoError(w, err)
				w.Run(time.Second)
			})
		})
		t.Run("idles", func(t *testing.T) {
			Run(t, func(w *World) { w.Boot("server", "./testdata/echo", ":7"); w.Run(time.Second) })
		})
		return
	}
	self, err := os.Executable()
	require.NoError(t, err)
	test := func(passes bool, flags ...string) string {
		t.Helper()
		c := exec.Command(self, append(flags, "-test.run=^TestCoverProfile$", "-test.v", "-muster.seeds=1")...)
		c.Env = append(os.Environ(), "SIMTEST_SUBJECT=covered")
		output, err := c.CombinedOutput()
		require.Equal(t, passes, err == nil, "%s", output)
		return string(output)
	}
	file := filepath.Join(t.TempDir(), "cover.out")
	toFile := "-muster.coverprofile=" + file
	require.Contains(t, test(false, "-muster.coverpkg=a"), "no effect without -muster.coverprofile")
	require.Contains(t, test(false, toFile, "-muster.coverpkg=a/*"), `invalid package "a/*"`)
	require.Contains(t, test(false, toFile+"/below"), "-muster.coverprofile: open ")
	require.Contains(t, test(true, toFile, "-muster.coverpkg=example.org/other"), "no profile was written")
	require.NoFileExists(t, file)

	test(true, toFile)
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	const block = `(?m)^muster/simtest/testdata/echo/main\.go:`
	require.Regexp(t, "^mode: set\n", string(content))
	require.Regexp(t, block+`24\..* 1$`, string(content), "only the first test has a connection")
	require.Regexp(t, block+`15\..* 0$`, string(content), "listening never fails")
}
