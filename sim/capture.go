package sim

import "muster/sim/trace"

// SetCapture has what machines send added to a capture from now on; nil: to none. The run and its trace stay the same.
// SetTrace ends it, and a fork does not inherit it.
func (w *World) SetCapture(capture *trace.Capture) {
	sink := sinkOf(w.options.Trace)
	if capture != nil {
		sink = &tap{world: w, capture: capture, next: sink}
	}
	w.trace = w.trace.Clone(sink)
}

// tap is a sink that shows all records to a capture, and passes on those that the next sink wants.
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
		if r.Source = local; !r.Destination.IsValid() {
			r.Destination = remote
		}
	}
	t.capture.Add(r)
}
