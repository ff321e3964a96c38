package simtest

import (
	"context"
	"flag"
	"fmt"
	"strings"
	"testing"

	code "muster/internal/engine/coverage"
	"muster/internal/engine/gotest"
	"muster/model/run"
)

var explainFor = flag.Duration("muster.explain", 0,
	"the CPU `time` to spend on finding the cause of a failure, such as 2m")

// findCause applies -muster.explain to a failure whose run folder has been written.
func (s *session) findCause(t *testing.T, a *attempt, failed gotest.Result, folder run.Folder) {
	t.Helper()
	if a.repeats {
		return
	}
	if *explainFor <= 0 {
		t.Log("to find its cause, add -muster.explain=2m")
		return
	}
	packages, err := code.ParsePackages(*coverPackages)
	if err != nil {
		t.Errorf("-muster.coverpkg: %v", err)
		return
	}
	ctx := t.Context()
	if deadline, ok := s.outer.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-lastRun))
		defer cancel()
	}
	// All seeds get this seed's disk, and so the command for them must name it.
	seeds := (&attempt{pack: a.pack, test: a.test}).command() + diskFlag + a.disk.String()
	explainer := gotest.Explainer{
		Failed: failed, Packages: packages, Test: a.test, Replay: a.command(),
		Seeds: strings.Replace(seeds, "/^seed=0$'", "'", 1),
		Execute: func(c gotest.Case, x *gotest.Experiment) gotest.Result {
			e := &execution{TB: t, given: c, quiet: true, experiment: x}
			return e.execute(s.outer, &attempt{pack: a.pack, test: a.test, seed: c.Seed, disk: a.disk}, s.f)
		},
	}
	found, err := explainer.Explain(ctx, folder, *explainFor)
	if err != nil && ctx.Err() != nil {
		err = fmt.Errorf("%w; give go test a longer -timeout", err)
	}
	if err != nil {
		t.Errorf("-muster.explain: %v", err)
		return
	}
	t.Log(strings.TrimSpace(found.String()))
}
