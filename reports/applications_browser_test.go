package reports

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestApplicationsInABrowser(t *testing.T) {
	address := "file://" + writeStuckConsumer(t, nil).Path(run.ReportFile)
	_, complaints := inBrowser(t, address, func(ctx context.Context) {
		await(t, ctx, "#timeline-details div")
		v := visitor{t, ctx}
		v.sees("details", "Lists of consumer1 6.000 s consumer1 lists provider1, provider2")
		v.sees("details", "29.000 s consumer1 printed "+markup)
		v.sees("lists", "shop consumer1 lists provider1, provider2 n1 lists provider1 n2 lists provider1")
		v.follow("n1 lists provider1")
		v.sees("details", "Lists of n1 3.000 s n1 lists provider1, provider2")

		v.set("node", "provider2")
		v.sees("details", "20.000 s provider2 is down, but listed")
		v.sees("details", "20.000 s kill provider2")
		v.follow("down, but listed")
		v.sees("details", "Other lists that changed meanwhile 30.000 s n1 lists provider1")
	})
	require.Empty(t, complaints)
}
