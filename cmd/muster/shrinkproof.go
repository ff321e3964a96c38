package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"muster/checker"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/shrink"
	"muster/scenarios/simulated"
)

// proven returns a scenario with its proof. It gives the scenario a calm ending if the proof needs one: whoever pastes
// it expects it to pass once the bug is mended.
func (s *shrinking) proven(
	ctx context.Context, smallest scenarios.Scenario, first checker.Verdict,
) (scenarios.Scenario, []string, error) {
	best, err := s.prove(ctx, smallest)
	for _, longer := range shrink.CalmEndings(smallest) {
		if err != nil || best.unproven == 0 {
			break
		}
		var next proof
		if next, err = s.prove(ctx, longer); next.verdict.SameKind(first) && next.unproven < best.unproven {
			smallest, best = longer, next
		}
	}
	if err != nil {
		return smallest, nil, err
	}
	seeds, err := s.withOtherSeeds(ctx, smallest)
	return smallest, append(best.lines, seeds), err
}

// proof describes the run of a scenario, and the runs in which the property should hold.
type proof struct {
	lines []string
	// verdict is that of the first run. unproven counts the others in which the property does not hold.
	verdict  checker.Verdict
	unproven int
}

// prove makes the runs of a proof.
func (s *shrinking) prove(ctx context.Context, smallest scenarios.Scenario) (proof, error) {
	verdict, told, err := s.judged(ctx, &s.forks, smallest)
	if err != nil {
		return proof{}, err
	}
	p := proof{verdict: verdict}
	p.lines = []string{fmt.Sprintf("%s: %s is %s: %s.", s.again(), s.property, verdict.Outcome, verdict.Reason)}
	if told != "" {
		p.lines = append(p.lines, told)
	}
	type control struct {
		what     string
		forks    *shrink.Forks
		scenario scenarios.Scenario
	}
	var controls []control
	if fewer, what := shrink.WithoutLastFault(smallest); what != "" {
		controls = append(controls, control{"Without its last fault, " + what, &s.forks, fewer})
	}
	healthy := smallest
	healthy.Cluster.Failpoints = nil
	if defects := smallest.Cluster.Defects(); len(defects) > 0 {
		controls = append(controls, control{"Without the defect " + strings.Join(defects, ", "), &s.forks, healthy})
	}
	if s.reference != nil {
		own := forksOf(s.reference, s.before.Seed)
		defer own.Close()
		controls = append(controls, control{"With muster's own node", &own, healthy})
	}
	for _, c := range controls {
		verdict, _, err := s.judged(ctx, c.forks, c.scenario)
		if err != nil {
			return proof{}, err
		}
		if verdict.Outcome != checker.Holds {
			p.unproven++
		}
		p.lines = append(p.lines, fmt.Sprintf("%s: %s %s.", c.what, s.property, said(verdict)))
	}
	return p, nil
}

// again returns the command that repeats the reduced run.
func (s *shrinking) again() string {
	again := fmt.Sprintf("muster simulate THIS_FILE --seed %d", s.before.Seed)
	if s.ofFind() {
		again = run.CommandLine("muster", "replay", string(s.out))
	}
	for _, given := range [][2]string{
		{"--node", simulated.NodeOf(s.before)}, {"--node-next", simulated.NextOf(s.before)},
		{"--registry", simulated.RegistryOf(s.before)},
	} {
		if given[1] != "" {
			again += " " + run.CommandLine(given[:]...)
		}
	}
	return again
}

// said describes a verdict, with the reason if it is undecided.
func said(v checker.Verdict) string {
	if v.Outcome == checker.Undecided {
		return fmt.Sprintf("is undecided, %s", v.Reason)
	}
	if v.Outcome == checker.Violated {
		return "is violated all the same"
	}
	return string(v.Outcome)
}

// otherSeeds is how many further seeds a reduced scenario is tried with, unless that takes a tenth of mostRecords.
const otherSeeds = 8

// withOtherSeeds says how much the failure depends on the seed. Any change of a program draws its timing anew, so one
// green seed may not show that the bug is mended.
func (s *shrinking) withOtherSeeds(ctx context.Context, smallest scenarios.Scenario) (string, error) {
	tried, red := 0, 0
	for limit := s.records + mostRecords/10; tried < otherSeeds && s.records < limit; {
		tried++
		forks := forksOf(s.programs, s.before.Seed+uint64(tried))
		verdict, _, err := s.judged(ctx, &forks, smallest)
		if err := errors.Join(err, forks.Close()); err != nil {
			return "", err
		}
		if verdict.Outcome == checker.Violated {
			red++
		}
	}
	line := fmt.Sprintf("With the next seeds it is violated in %d of %d runs.", red, tried)
	if red < tried {
		line += " Another build may pass by chance: check a fix with many seeds, or by searching again."
	}
	return line, nil
}
