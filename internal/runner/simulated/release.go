package simulated

import (
	"fmt"

	"muster/internal/runner/stage"
	"muster/model/run"
)

// NameRelease completes an error which says that a run cannot be repeated exactly. If another muster has recorded the
// run, it names that one as a remedy.
func NameRelease(err error, r run.Run) error {
	release, build := r.Versions[stage.VersionMuster], r.Versions[stage.VersionBuild]
	own := stage.Versions()
	switch {
	case release == own[stage.VersionMuster] && build == own[stage.VersionBuild]:
		return err
	case release != "":
		return fmt.Errorf("%w, or use muster %s, which recorded it", err, release)
	case build != "":
		return fmt.Errorf("%w, or use the build %s of muster, which recorded it", err, build)
	}
	return fmt.Errorf("%w, or use the muster that recorded it", err)
}
