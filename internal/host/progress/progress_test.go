package progress

import (
	"bytes"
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
