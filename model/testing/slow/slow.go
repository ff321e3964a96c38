// Package slow keeps a test out of the quick tier. make test runs go test -short, and make test-slow runs all tests.
//
// A campaign is no tier: make campaigns repeats the slow tier with more seeds, programs or servers.
package slow

import (
	"os"
	"testing"
)

// make test sets GOGC to save CPU time, and this process has read it by now. muster and its node tune their own
// collector only without it, so the programs that a test starts must not inherit it.
func init() { _ = os.Unsetenv("GOGC") }

// Test skips a test under go test -short. why says what makes it slow, such as "it builds etcd".
func Test(t testing.TB, why string) {
	t.Helper()
	if testing.Short() {
		t.Skipf("slow, because %s; make test-slow runs it", why)
	}
}

// CampaignKey is an attribute of a skipped campaign in the output of go test -json. CI allows no other skip.
const CampaignKey = "campaign"

// campaigns is the variable that enables campaigns. Scripts read it too, so only the value 1 counts.
const campaigns = "MUSTER_CAMPAIGNS"

// Campaign skips a test unless campaigns are enabled. A campaign repeats a behaviour with more seeds, programs or
// servers. sample names what tests that behaviour otherwise.
func Campaign(t testing.TB, sample string) {
	t.Helper()
	if os.Getenv(campaigns) != "1" {
		t.Attr(CampaignKey, "skipped")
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
