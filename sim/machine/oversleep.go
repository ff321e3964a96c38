package machine

import (
	"fmt"
	"time"
)

// oversleptError unwinds a program whose runtime was about to pause beyond one of its timers
// (guest/_library/runtime/sim_oversleep.go). The times are monotonic, and until is 0 if the pause has no end.
type oversleptError struct{ due, until int64 }

func (e oversleptError) Error() string {
	how := "forever"
	if e.until != 0 {
		how = time.Duration(e.until - e.due).String()
	}
	return fmt.Sprintf("would sleep %s past a timer; this is a bug in muster, not in the program", how)
}

func exportOverslept(e exporter) {
	e.export("overslept", "II", "", func(_ *Process, a arguments) uint64 {
		panic(oversleptError{due: int64(a[0]), until: int64(a[1])})
	})
}
