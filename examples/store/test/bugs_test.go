package test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Each planted bug is found and shrunk. Its saved case fails for as long as the bug is there. The search stops at the
// first failure, and its limit allows for many times the runs that it needs (docs/go-test.md).
func TestPlantedBugsAreFound(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	bugs := []string{"clock"}
	if os.Getenv("MUSTER_CAMPAIGNS") == "1" { // as under make examples
		bugs = append(bugs, "fsync", "write-back")
	}
	for _, bug := range bugs {
		t.Run(bug, func(t *testing.T) {
			copied := t.TempDir() // for the saved case
			if err := os.CopyFS(copied, os.DirFS("..")); err != nil {
				t.Fatal(err)
			}
			run := func(bug, want string, flags ...string) {
				t.Helper()
				test := exec.Command(self, append(flags, "-test.run=TestStoreIsLinearizable", "-test.parallel=1")...)
				test.Dir, test.Env = filepath.Join(copied, "test"), append(os.Environ(), "BUG="+bug)
				output, err := test.CombinedOutput()
				if !strings.Contains(string(output), want) || (err == nil) != (bug == "") {
					t.Fatalf("with the bug %q, got %v and no %q in:\n%s", bug, err, want, output)
				}
				if from := strings.Index(string(output), "shrunk in"); from >= 0 {
					t.Logf("%s", output[from:])
				}
			}
			run("", "PASS") // builds the store
			run(bug, "have no valid order", "-muster.for=30m", "-muster.corpus=off", "-muster.shrink=10s")
			run(bug, ".json still fails")
			run("", "PASS")
		})
	}
}
