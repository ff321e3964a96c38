package search

import (
	"context"
	"fmt"
	"os"
	"strings"

	"muster/checker"
	"muster/internal/runner"
	"muster/internal/system"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/explore"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

// tryOwnNode runs a case that another node has failed on muster's own, and returns a sentence about the result. If that
// fails too, the cause may be the case or the protocol, and not the other node.
func (r *report) tryOwnNode(ctx context.Context, finding explore.Finding) (_ string, err error) {
	if r.own == nil {
		if r.own, err = system.Open(ctx, system.Spec{}, r.Stderr); err != nil {
			return "", err
		}
	}
	folder, err := os.MkdirTemp("", "muster-explore-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(folder)
	job := scenarios.Job{Scenario: finding.Scenario, Seed: finding.Seed, Folder: run.Folder(folder)}
	result := runner.Runner{System: r.own, Options: simulated.Options{Trace: trace.None}}.One(ctx, job)
	return describeOwn(finding.Failure.Property, result), result.Err
}

// describeOwn describes the result of muster's node on a case in which another node violated a property.
func describeOwn(failed checker.Property, result runner.Result) string {
	var violations []string
	for _, v := range result.Verdicts {
		if v.Outcome == checker.Violated {
			violations = append(violations, fmt.Sprintf("%s is violated: %s", v.Property, v.Reason))
		}
	}
	switch v, judged := result.Verdict(failed); {
	case len(violations) > 0:
		return "muster's own node fails this case too: " + strings.Join(violations, "; ")
	case result.Run.Ending().Kind != run.Completed:
		return "muster's own node could not complete this case: " + result.Run.Interrupted
	case !judged:
		return "muster's own node does not fail this case"
	case v.Outcome == checker.Undecided:
		return "muster's own node leaves this case open: " + v.String()
	default:
		return "muster's own node does not fail this case: " + v.String()
	}
}
