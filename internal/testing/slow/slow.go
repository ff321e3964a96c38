// Package slow is the one switch for slow tests: the environment variable MUSTER_SLOW.
package slow

import (
	"os"
	"strconv"
	"testing"
)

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
