package simulated

import (
	"context"
	"errors"
	"fmt"

	"muster/internal/runner/execution"
	"muster/model/run"
)

// Examine returns the blockage if blockage is set, and the drain if drained is not nil. It uses up the run's processes
// instead of copying them, so the stage cannot advance afterwards. The run's time, trace and evidence do not change.
func (s *Stage) Examine(
	ctx context.Context, deployment execution.Deployment, blockage bool, drained func(*run.Drain) bool,
) (found *run.Blockage, drain *run.Drain, err error) {
	s.resume(ctx)
	world, err := s.world.Move()
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, world.Close()) }()
	world.SetContext(ctx)
	if blockage {
		blocked := world.BlockedInPlace
		// Its garbage collection would close leaked files. muster's node collects before each sample anyway.
		if drained != nil && !s.programs.OwnNode() {
			blocked = world.Blocked
		}
		if found, err = blockageOf(world.Machines()[:s.nodes], blocked); err != nil {
			return nil, nil, err
		}
	}
	if drained != nil {
		if drain, err = s.drain(ctx, world, deployment, drained); err != nil {
			return nil, nil, fmt.Errorf("measuring the nodes without clients: %w", err)
		}
	}
	return found, drain, nil
}
