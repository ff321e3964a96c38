package sim

import "muster/sim/trace"

// SetCapture starts recording the bytes that machines send, or stops if capture is nil. It does not affect the run or
// its trace. SetTrace stops it too, and forks do not inherit it.
func (w *World) SetCapture(capture *trace.Capture) {
	sink := sinkOf(w.options.Trace)
	if capture != nil {
		sink = &tap{world: w, capture: capture, next: sink}
	}
	w.trace = w.trace.Clone(sink)
}

// tap is a sink that feeds all records to a capture and forwards the records within the next sink's level.
type tap struct {
	world   *World
	capture *trace.Capture
	next    trace.Sink
}

func (t *tap) Level() trace.Level { return trace.Full }

func (t *tap) Mark(m trace.Mark) {
	if t.next != nil {
		t.next.Mark(m)
	}
}

func (t *tap) Record(index uint64, r trace.Record) {
	if t.next != nil && r.Kind.Level() <= t.next.Level() {
		t.next.Record(index, r)
	}
	if r.Kind == trace.Send {
		local, remote := t.world.Machine(r.Machine).process.Addresses(int32(r.Number))
		r.Source = local
		if !r.Destination.IsValid() {
			r.Destination = remote
		}
	}
	t.capture.Add(r)
}
