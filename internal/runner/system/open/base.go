package open

import (
	"context"
	"fmt"
	"io"

	"muster/internal/runner/programs"
	"muster/internal/runner/system/source"
	"muster/model/progress"
)

// OpenBase builds the system's base. Both have the same clients.
func (s *System) OpenBase(ctx context.Context, b source.Base, log io.Writer) (base *System, err error) {
	if b.OwnNode == "" {
		base, err = New(ctx, b.Spec, log)
	} else {
		base, err = s.withOwnNode(ctx, b, log)
	}
	if err != nil && b.ByHand != "" && ctx.Err() == nil {
		err = fmt.Errorf("%w\nIf the revision needs files that git does not track, %s", err, b.ByHand)
	}
	if err != nil {
		return nil, fmt.Errorf("--against %s: %w", b.Name, err)
	}
	return base, nil
}

func (s *System) withOwnNode(ctx context.Context, b source.Base, log io.Writer) (*System, error) {
	defer progress.IfSlow(log, fmt.Sprintf("building the node of %s …", b.Name))()
	options, err := programs.Options(ctx, b.OwnNode)
	if err != nil {
		return nil, err
	}
	spec, err := b.Spec.Resolve()
	if err != nil {
		return nil, err
	}
	built := s.Programs.Clone()
	if err := built.UseOwnNode(ctx, options); err != nil {
		return nil, err
	}
	return withNodes(ctx, spec, built, s.modules)
}
