package simulated

import (
	"context"
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// This file keeps the released names that have a plainer one.

// Again is the former name of Replay.
func Again(
	ctx context.Context, programs *Programs, before run.Run, options Options, folder run.Folder,
) (*scenarios.Execution, error) {
	return Replay(ctx, programs, before, options, folder)
}

// Traveller is the former name of Replayer.
type Traveller = Replayer

// NewTraveller is the former name of NewReplayer.
func NewTraveller(programs *Programs, folder run.Folder) (*Replayer, error) {
	return NewReplayer(programs, folder)
}

// Journey is the former name of ReplayStart.
type Journey = ReplayStart

// Visit is the former name of ReplayTo.
func (r *Replayer) Visit(
	ctx context.Context, at time.Duration, options Options, into run.Folder,
) (*scenarios.Execution, ReplayStart, error) {
	return r.ReplayTo(ctx, at, options, into)
}

// Relive is the former name of ReplayForFork.
func (r *Replayer) Relive(
	ctx context.Context, at time.Duration, into run.Folder,
) (*scenarios.Execution, ReplayStart, error) {
	return r.ReplayForFork(ctx, at, into)
}
