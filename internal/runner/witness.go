package runner

import (
	"context"

	"muster/internal/runner/execution"
	"muster/model/run"
)

// Witness sees all runs of a search, which otherwise keeps them in memory and discards them. It does not change them.
// A search with several jobs calls it concurrently.
type Witness interface {
	// Folder returns a new folder for a run. A run that is only forked is never judged.
	Folder() run.Folder
	// Judged is called with each finished run, whose folder the search no longer needs. An error ends the search.
	Judged(run.Folder, Result) error
}

type witnessKey struct{}

// WithWitness returns a context whose searches show their runs to w.
func WithWitness(ctx context.Context, w Witness) context.Context {
	return context.WithValue(ctx, witnessKey{}, w)
}

// WitnessOf returns the witness of a context. The default keeps runs in memory, and ignores them.
func WitnessOf(ctx context.Context) Witness {
	if w, ok := ctx.Value(witnessKey{}).(Witness); ok {
		return w
	}
	return noWitness{}
}

type noWitness struct{}

func (noWitness) Folder() run.Folder              { return execution.NoFolder }
func (noWitness) Judged(run.Folder, Result) error { return nil }
