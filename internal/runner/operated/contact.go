package operated

import (
	"context"
	"errors"
	"fmt"

	"muster/internal/runner/live"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/internal/runner/target"
	"muster/model"
	"muster/registries/access"
	"muster/scenarios"
)

// WithTarget adds --target to a spec. It contacts the cluster only if the scenarios may run there. It selects gRPC
// for a cluster that offers nothing else.
func WithTarget(
	ctx context.Context, spec source.Spec, addresses string, chosen ...scenarios.Scenario,
) (_ source.Spec, err error) {
	if spec.Target, err = live.ParseTargets(addresses); err != nil {
		return spec, fmt.Errorf("--target: %w", err)
	}
	resolved, err := spec.Resolve()
	for i := 0; i < len(chosen) && err == nil; i++ {
		_, _, err = fit.Adapt(resolved.Description, chosen[i])
	}
	if err != nil {
		return spec, err
	}
	spec = resolved.Spec
	cluster, err := target.Parse(resolved.DriverName(), addresses, spec.Login)
	if err == nil {
		cluster, err = cluster.Contact(ctx)
	}
	for i := 0; i < len(chosen) && err == nil; i++ {
		err = cluster.Supports(chosen[i].Load)
	}
	if err != nil {
		return spec, fmt.Errorf("--target: %w", err)
	}
	if cluster.Access.API == access.GRPCOnly {
		if spec.Protocol == string(model.HTTP) {
			return spec, errors.New("--protocol http: the target offers only Nacos's gRPC API; leave out the flag")
		}
		spec.Protocol = string(model.GRPC)
	}
	spec.Target = cluster.URLs
	spec.Access = cluster.Access
	spec.LinearizableReads = cluster.LinearizableReads
	return spec, nil
}
