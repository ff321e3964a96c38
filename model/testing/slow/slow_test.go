package slow

import (
	"flag"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

// recorder notes a skip instead of ending the test.
type recorder struct {
	testing.TB
	skipped   bool
	attribute string
}

func (r *recorder) Skip(...any)          { r.skipped = true }
func (r *recorder) Skipf(string, ...any) { r.skipped = true }

func (r *recorder) Attr(key, _ string) { r.attribute = key }

func TestCampaigns(t *testing.T) {
	for value, want := range map[string]recorder{"": {t, true, CampaignKey}, "1": {t, false, ""}} {
		t.Setenv(campaigns, value)
		r := recorder{TB: t}
		Campaign(&r, "this test")
		require.Equal(t, want, r)
		require.Equal(t, want.skipped, Size("sample", "full") == "sample")
	}
}

func TestShortSkipsSlowTests(t *testing.T) {
	defer flag.Set("test.short", strconv.FormatBool(testing.Short()))
	for _, short := range []bool{false, true} {
		require.NoError(t, flag.Set("test.short", strconv.FormatBool(short)))
		r := &recorder{TB: t}
		Test(r, "this tests the switch")
		require.Equal(t, short, r.skipped)
	}
}
