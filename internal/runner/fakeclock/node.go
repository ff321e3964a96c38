package fakeclock

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"muster/model/gocommand"
	"muster/scenarios"
)

// BuildNode builds muster's node with [Build], from the source tree at root into a subfolder of into. It returns the
// executable. If isNext is set, that is the build to which nodes are upgraded. A packed tree already has both.
func BuildNode(ctx context.Context, root, into string, isNext bool) (string, error) {
	name := "registry"
	var flags []string
	if isNext {
		name = "registry-next"
		flags = []string{"-tags", "nextbuild"}
	}
	executable, err := filepath.Abs(filepath.Join(into, "clocks", name))
	if err != nil || scenarios.Packed(root) {
		return executable, err
	}
	arguments := slices.Concat([]string{"build"}, flags, []string{"-o", executable, "./cmd/registry"})
	build := gocommand.New(ctx, root, gocommand.OwnEnvironment(), arguments...)
	if err := Build(ctx, name+" for clock faults", build); err != nil {
		return "", fmt.Errorf("build %s: %w", name, err)
	}
	return executable, nil
}
