package simtest

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	code "muster/internal/runner/coverage"
	"muster/model/explanation"
	"muster/model/run"
	"muster/simtest/simtestcore"
)

var (
	explainFor = flag.Duration("muster.explain", 0,
		"the CPU `time` to spend on finding the cause of a failure, such as 2m; -v prints each result at once")
	guess = flag.Bool("muster.guess", false, "with -muster.explain: also rank source lines by their coverage")
)

// findCause applies -muster.explain to a failure whose run folder has been written, and chooses the next command.
func (s *session) findCause(t *testing.T, a *attempt, failed simtestcore.Result, folder run.Folder) {
	t.Helper()
	a.next = run.CommandLine("muster", "explain", string(folder))
	if a.repeats || *explainFor <= 0 {
		return
	}
	packages, err := code.ParsePackages(*coverPackages)
	if err != nil {
		t.Errorf("-muster.coverpkg: %v", err)
		return
	}
	a.next = run.CommandLine("muster", "report", string(folder))
	asked := simtestcore.Recording{ExplainFor: *explainFor, Guess: *guess || len(packages) > 0, Packages: packages}
	found, reduced, err := s.causeOf(t, a, failed, asked, folder, t.Output())
	if err == nil && found.Reduced != "" {
		err = a.writeFolder(folder+explanation.ReducedSuffix, reduced)
	}
	if err == nil {
		err = folder.WriteJSON(explanation.File, found)
	}
	if err != nil {
		t.Errorf("-muster.explain: %v", err)
	}
}

// explainOnRequest is like causeOf for muster explain.
func (s *session) explainOnRequest(
	t *testing.T, a *attempt, failed simtestcore.Result, request simtestcore.Request,
) (*explanation.Explanation, simtestcore.Result, error) {
	out, err := os.Create(simtestcore.ExplanationLog(request.Out))
	if err != nil {
		return nil, failed, err
	}
	defer out.Close()
	return s.causeOf(t, a, failed, request.Recording, request.From, out)
}

// causeOf explains the failure in a folder, and prints the results to out; see simtestcore.Explainer.
func (s *session) causeOf(
	t *testing.T, a *attempt, failed simtestcore.Result, asked simtestcore.Recording, folder run.Folder, out io.Writer,
) (*explanation.Explanation, simtestcore.Result, error) {
	ctx := t.Context()
	if deadline, ok := s.outer.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-lastRun))
		defer cancel()
	}
	// All seeds get this seed's disk, and so the command for them must name it.
	seeds := run.CommandLine("go", "test", a.pack, "-run", simtestcore.Pattern(a.test)) + diskFlag + a.disk.String()
	if len(buildTags) > 0 {
		seeds += " -muster.tags=" + strings.Join(buildTags, ",")
	}
	explainer := simtestcore.Explainer{
		Failed: failed, Guess: asked.Guess, Packages: asked.Packages, Test: a.test, Seeds: seeds,
		Out: out, Reduced: filepath.Base(string(folder)) + explanation.ReducedSuffix,
		Execute: func(
			c simtestcore.Case, x *simtestcore.Experiment, what simtestcore.Recording,
		) (simtestcore.Result, simtestcore.Response) {
			e := &execution{TB: t, given: c, quiet: true, experiment: x, recording: what}
			r := e.execute(s.outer, &attempt{pack: a.pack, test: a.test, seed: c.Seed, disk: a.disk}, s.f)
			return r, e.response
		},
	}
	found, reduced, err := explainer.Explain(ctx, asked.ExplainFor)
	if err != nil && ctx.Err() != nil {
		err = fmt.Errorf("%w; give go test a longer -timeout", err)
	}
	return found, reduced, err
}
