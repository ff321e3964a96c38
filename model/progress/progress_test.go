package progress

import (
	"bytes"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOnlySlowStepsAreReported(t *testing.T) {
	for lasts, want := range map[time.Duration]string{slowAfter / 2: "", 2 * slowAfter: "building\n"} {
		synctest.Test(t, func(t *testing.T) {
			var said bytes.Buffer
			stop := IfSlow(&said, "building")
			time.Sleep(lasts)
			stop()
			require.Equal(t, want, said.String())
		})
	}
}

func TestNestedStepsShareTheDescriptionOfTheirWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var outer, inner bytes.Buffer
		stopOuter, stopInner := IfSlow(&outer, "loading"), IfSlow(&inner, "building")
		done := 0
		stopWork := Track(func() string {
			done++
			return fmt.Sprintf("shop, %d of 9", done)
		})
		time.Sleep(2*repeatEvery + 2*slowAfter)
		stopWork()
		time.Sleep(repeatEvery)
		stopOuter()
		stopInner()
		const lines = "… 21s so far: shop, 1 of 9\n… 41s so far: shop, 2 of 9\n… 1m1s so far\n"
		require.Equal(t, "loading\n"+lines, outer.String())
		require.Equal(t, "building\n"+lines, inner.String())
	})
}
