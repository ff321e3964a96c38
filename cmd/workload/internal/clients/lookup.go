package clients

import (
	"context"
	"slices"

	"muster/cmd/workload/internal/draw"
	"muster/model"
)

// This file says in which mode clients read.

// lookUp queries the client's service in one of the load's modes.
func (c *ephemeralClient) lookUp(ctx context.Context) {
	modes := c.load.ReadModesOf(true)
	read := modes[0]
	if len(modes) > 1 { // a draw would shift the client's later choices
		read = draw.OneOf(c.Random, modes...)
	}
	c.Query(ctx, c.service, true, read)
}

// strongestRead returns the freshest mode that the load allows for persistent services.
func strongestRead(load model.Load) model.ReadMode {
	for _, mode := range []model.ReadMode{model.ReadLinearizable, model.ReadLeader} {
		if slices.Contains(load.ReadModesOf(false), mode) {
			return mode
		}
	}
	return model.ReadLocal
}
