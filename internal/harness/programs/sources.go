package programs

import (
	"context"

	"muster/sim/guest"
)

// Sources returns the absolute paths of the files and folders that a program is built from. A folder stands for the
// files directly in it.
func Sources(ctx context.Context, pack string, tags ...string) ([]string, error) {
	if isBuilt(pack) {
		return []string{Absolute(pack)}, nil
	}
	options, err := Options(ctx, pack, tags...)
	if err != nil {
		return nil, err
	}
	return guest.Inputs(ctx, options)
}
