package live

import (
	"context"
	"fmt"

	"muster/internal/engine/system"
	"muster/internal/engine/target"
	"muster/scenarios"
	"muster/scenarios/live"
)

// WithTarget adds --target to a spec. It contacts the cluster only if the scenario may run there.
func WithTarget(
	ctx context.Context, spec system.Spec, addresses string, s scenarios.Scenario,
) (_ system.Spec, err error) {
	if spec.Target, err = live.ParseTargets(addresses); err != nil {
		return spec, fmt.Errorf("--target: %w", err)
	}
	if spec, err = spec.Resolve(); err == nil {
		_, err = spec.Fit(s)
	}
	if err != nil {
		return spec, err
	}
	cluster, err := target.Parse(spec.Registry, addresses, spec.Login)
	if err == nil {
		cluster, err = cluster.Contact(ctx)
	}
	if err != nil {
		return spec, fmt.Errorf("--target: %w", err)
	}
	spec.Target, spec.Access = cluster.URLs, cluster.Access
	return spec, nil
}
