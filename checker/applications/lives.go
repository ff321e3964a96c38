package applications

import (
	"cmp"
	"time"

	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
)

// Life is one run of an application's program. It lasts from its start until it was stopped or asked to stop, or until
// facts.Never.
type Life struct {
	facts.Span
	// Cause is the kind of fault that stopped it, or model.StoppedByExit. It is empty if that is not known.
	Cause string
	// Exited is when its process was gone, or facts.Never.
	Exited time.Duration
}

// Terminated reports whether the program was asked to stop.
func (l Life) Terminated() bool { return l.Cause == string(run.KindTerminate) }

// LivesOf returns the lives of each provider and consumer, in order.
func LivesOf(h model.History) map[string][]Life {
	lives := map[string][]Life{}
	for _, r := range h.Records {
		starts := r.Call == model.ProviderStarted || r.Call == model.ConsumerStarted
		last := &Life{}
		if own := lives[r.Client]; len(own) > 0 {
			last = &own[len(own)-1]
		}
		switch {
		case starts:
			last.To = min(last.To, r.T)
			last.Exited = min(last.Exited, r.T)
			lives[r.Client] = append(lives[r.Client],
				Life{Span: facts.Span{From: r.T, To: facts.Never}, Exited: facts.Never})
		case r.Call == model.ProgramExited, r.Call == model.ProgramKilled:
			last.Exited = min(last.Exited, r.T)
		case r.Call == model.ProgramStopped:
			last.stop(r)
		}
	}
	return lives
}

// stop notes a ProgramStopped. A kill may follow a terminate, and is then the cause.
func (l *Life) stop(r model.Record) {
	l.To = min(l.To, r.T)
	if len(r.Names) > 0 && r.T <= l.Exited {
		l.Cause = r.Names[0]
	}
	if !l.Terminated() {
		l.Exited = min(l.Exited, r.T)
	}
}

// LifeAt returns the index of the last of some lives that began by a moment, or -1.
func LifeAt(lives []Life, at time.Duration) int {
	n := len(lives) - 1
	for n >= 0 && lives[n].From > at {
		n--
	}
	return n
}

// PlanPeriod returns the time from when the applications had started until muster began its closing steps.
func PlanPeriod(r run.Run) facts.Span {
	return facts.Span{From: r.ApplicationsReady, To: cmp.Or(r.ClosingBegan, facts.Never)}
}
