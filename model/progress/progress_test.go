package progress

import (
	"bytes"
	"fmt"
	"io"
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
		const lines = "… 11s so far: shop, 1 of 9\n… 21s so far: shop, 2 of 9\n… 31s so far\n"
		require.Equal(t, "loading\n"+lines, outer.String())
		require.Equal(t, "building\n"+lines, inner.String())
	})
}

func TestWorkThatNoStepReportsReportsItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said bytes.Buffer
		defer func(own func() io.Writer) { Stderr = own }(Stderr)
		Stderr = func() io.Writer { return &said }
		defer IfSlow(io.Discard, "loading")()
		stopWork := Track(func() string { return "building shop" })
		time.Sleep(repeatEvery + slowAfter)
		stopStep := IfSlow(&bytes.Buffer{}, "loading")
		time.Sleep(repeatEvery)
		stopStep()
		stopWork()
		time.Sleep(repeatEvery)
		require.Equal(t, "… 10s so far: building shop\n", said.String())
	})
}
