// Package slow sorts tests into three tiers. Each tier's command also runs the tiers above it.
//
//	tier   the test calls   the command that runs it
//	short  nothing          go test -short ./...
//	long   Long             make test
//	slow   Test             make test-slow, which sets MUSTER_SLOW=1, and CI
package slow

import (
	"os"
	"strconv"
	"testing"
)

// make test sets GOGC to save CPU time, and this process has read it by now. muster and its node tune their own
// collector only without it, so the programs that a test starts must not inherit it.
func init() { _ = os.Unsetenv("GOGC") }

// Long skips a test under go test -short. Call it in a test that builds a small guest or muster's own programs, or that
// takes more than half a second.
func Long(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("long; run it without -short")
	}
}

// Enabled reports whether slow tests are to run.
func Enabled() bool {
	enabled, _ := strconv.ParseBool(os.Getenv("MUSTER_SLOW")) // unset means false
	return enabled
}

// Test skips a slow test unless slow tests are enabled. why says what makes it slow, such as "it builds etcd".
func Test(t testing.TB, why string) {
	t.Helper()
	if !Enabled() {
		t.Skipf("slow, because %s; set MUSTER_SLOW=1 or run make test-slow", why)
	}
}
