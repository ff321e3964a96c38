package checker

import (
	"time"

	"muster/model"
)

// sequenced returns a history's operations. One that a client invoked at the instant of an answer begins a nanosecond
// later. A simulated client computes in no time, so the two would otherwise count as concurrent, and a read would not
// have to show the write just before it.
func sequenced(h model.History) []model.Operation {
	all, next := h.Operations(), 0
	answered := map[string]time.Duration{} // by client
	for i := range h.Records {
		switch r := &h.Records[i]; r.Phase {
		case model.OK:
			answered[r.Client] = r.T
		case model.Invoke:
			if at, ever := answered[r.Client]; ever && at == r.T && all[next].Completed.T > r.T {
				all[next].Invoked.T++
			}
			next++
		}
	}
	return all
}
