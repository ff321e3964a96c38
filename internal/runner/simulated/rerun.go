package simulated

import (
	"context"
	"maps"
	"path/filepath"
	"slices"

	"muster/internal/runner/rerun"
	"muster/model/run"
	"muster/sim/guest"
)

// Built returns the programs that the machines boot, without the upgrade target.
func (p *Programs) Built() []guest.Program {
	built := []guest.Program{p.registry.Guest(), p.workload.Guest()}
	for _, application := range p.Applications() {
		built = append(built, application.Guest())
	}
	return built
}

// writeRerun adds the file with which the run can be repeated on an edited program, if the run has a folder.
func (s *Stage) writeRerun(ctx context.Context) error {
	if s.traceFile == nil {
		return nil
	}
	ended := rerun.Run{
		Programs: s.programs.Built(), Lasted: s.world.Now(), Fingerprint: s.world.Fingerprint(),
		Sites: slices.Collect(maps.Keys(s.delayed)), Followed: s.options.Follow,
	}
	for _, now := range s.injected {
		ended.Sites = append(ended.Sites, now.injection.Sites()...)
	}
	return ended.Record(ctx).Write(filepath.Join(filepath.Dir(s.traceFile.Name()), run.RerunFile))
}
