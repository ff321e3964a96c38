package machine

import (
	"fmt"
	"time"
)

// exportOverslept exports what a guest's runtime calls if its next pause would last beyond one of its timers
// (guest/_library/runtime/sim_oversleep.go). The times are monotonic, and until is 0 if the pause has no end.
func exportOverslept(e exporter) {
	e.export("overslept", "II", "", func(p *Process, a arguments) uint64 {
		due, until, how := int64(a[0]), int64(a[1]), "forever"
		if until != 0 {
			how = time.Duration(until - due).String()
		}
		p.overslept = fmt.Errorf("%s would sleep %s past a timer; this is a bug in muster, not in the program",
			p.kernel.Name, how)
		return 0
	})
}
