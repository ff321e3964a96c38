// Package slow sorts tests into four tiers. Each tier's command also runs the tiers above it.
//
//	tier      the test calls   the command that runs it
//	short     nothing          go test -short ./...
//	long      Long             make test
//	slow      Test             make test-slow, which sets MUSTER_SLOW=1, and CI
//	campaign  Campaign         make campaigns, which also sets MUSTER_CAMPAIGNS=1, and CI's scheduled workflow
package slow

import (
	"os"
	"strconv"
	"testing"
)

// make test sets GOGC to save CPU time, and this process has read it by now. muster and its node tune their own
// collector only without it, so the programs that a test starts must not inherit it.
func init() { _ = os.Unsetenv("GOGC") }

// A test that leaves work to a higher tier has the attribute TierKey in the output of go test -json. From that, CI
// knows which tests make test has left to it.
const (
	TierKey      = "tier"
	TierSlow     = "slow"
	TierCampaign = "campaign"
)

// Long skips a test under go test -short. Call it in a test that builds a small guest or muster's own programs, or that
// takes more than half a second.
func Long(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("long; run it without -short")
	}
}

// Enabled reports whether slow tests are to run.
func Enabled(t testing.TB) bool {
	enabled, _ := strconv.ParseBool(os.Getenv("MUSTER_SLOW")) // unset means false
	if !enabled {
		t.Attr(TierKey, TierSlow)
	}
	return enabled
}

// Test skips a slow test unless slow tests are enabled. why says what makes it slow, such as "it builds etcd".
func Test(t testing.TB, why string) {
	t.Helper()
	if !Enabled(t) {
		t.Skipf("slow, because %s; set MUSTER_SLOW=1 or run make test-slow", why)
	}
}

// campaigns is the variable that enables campaigns. Scripts read it too, so only the value 1 counts.
const campaigns = "MUSTER_CAMPAIGNS"

// Campaign skips a test unless campaigns are enabled. A campaign repeats a behaviour with more seeds, programs or
// servers. sample names what tests that behaviour in a lower tier.
func Campaign(t testing.TB, sample string) {
	t.Helper()
	if os.Getenv(campaigns) != "1" {
		t.Attr(TierKey, TierCampaign)
		t.Skipf("a campaign that extends %s; run make campaigns", sample)
	}
}

// Size returns full if campaigns are enabled, and otherwise sample. Use it for a number of seeds or a list of cases.
func Size[T any](sample, full T) T {
	if os.Getenv(campaigns) == "1" {
		return full
	}
	return sample
}
