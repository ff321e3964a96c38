package operated

import (
	"context"
	"fmt"

	"muster/internal/runner/live"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/internal/runner/target"
	"muster/model"
	"muster/registries/access"
	"muster/scenarios"
)

// WithTarget adds --target to a spec. It contacts the cluster only if the scenarios may run there. Nothing shows
// whose gRPC ports those of a cluster without an HTTP API are, so the spec must ask for them.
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
	if cluster.Access.API == access.GRPCOnly && spec.Protocol != string(model.GRPC) {
		return spec, fmt.Errorf("--target: no HTTP API of Nacos works at every node, and only the gRPC ports answer "+
			"(%s); correct the addresses, or use muster live --protocol grpc if those ports are your cluster's",
			target.DescribeGRPC(cluster.URLs))
	}
	spec.Target = cluster.URLs
	spec.Access = cluster.Access
	spec.LinearizableReads = cluster.LinearizableReads
	return spec, nil
}
