package sim

import "context"

// SetContext lets ctx interrupt the world. Once ctx ends, no program runs any more, and Run returns its error. A
// program that is computing at that moment is stopped within milliseconds and lost; the world can then only be closed.
// Forks do not inherit ctx.
func (w *World) SetContext(ctx context.Context) { w.ctx = ctx }

// canceled returns the error that has interrupted the world, or nil.
func (w *World) canceled() error {
	if w.lost != nil || w.ctx == nil {
		return w.lost
	}
	return w.ctx.Err()
}
