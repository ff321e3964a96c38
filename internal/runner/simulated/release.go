package simulated

import (
	"fmt"

	"muster/model/run"
)

// NameRelease completes an error which says that a run cannot be repeated exactly. If another muster has recorded the
// run, it names that one as a remedy.
func NameRelease(err error, r run.Run) error {
	release, build := r.Versions[versionMuster], r.Versions[versionBuild]
	own := versions()
	switch {
	case release == own[versionMuster] && build == own[versionBuild]:
		return err
	case release != "":
		return fmt.Errorf("%w, or use muster %s, which recorded it", err, release)
	case build != "":
		return fmt.Errorf("%w, or use the build %s of muster, which recorded it", err, build)
	}
	return fmt.Errorf("%w, or use the muster that recorded it", err)
}
