package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/model/spelling"
	"muster/scenarios"
	"muster/sim"
)

// fault is a parsed TIME=FAULT.
type fault struct {
	at   time.Duration
	text string
	kind run.Kind
	// sides are groups of machine names: two for a kind with sides, none for a kind without a target, and otherwise
	// one.
	sides    [][]string
	measures scenarios.Parameters
}

// supported reports whether a kind works without a scenario: it needs no knowledge of the program, and no parameters
// except what parseScheduling parses.
func supported(kind run.Kind) bool {
	needs := slices.DeleteFunc(slices.Clone(kind.Fault().Needs), func(need run.Need) bool {
		return need == run.NeedsNames
	})
	return kind.HasOnly(run.DelaysGoroutine) ||
		kind.Known() && len(kind.Fault().Required)+len(needs) == 0 && kind.Family() != run.DefectFamily &&
			kind.Family() != run.MembershipFamily
}

// FaultKinds returns the kinds of fault that a Simulation can inject, in the order of run.Kinds.
func FaultKinds() []string {
	var names []string
	for _, kind := range run.Kinds() {
		if supported(kind) {
			names = append(names, string(kind))
		}
	}
	return names
}

// parseFaults parses the values of --at and sorts them by time.
func parseFaults(texts []string, machines []machine) ([]fault, error) {
	var faults []fault
	for _, text := range texts {
		f, err := parseFault(text, machines)
		if err != nil {
			return nil, fmt.Errorf("--at %q: %w", text, err)
		}
		faults = append(faults, f)
	}
	slices.SortStableFunc(faults, func(a, b fault) int { return cmp.Compare(a.at, b.at) })
	return faults, nil
}

func parseFault(text string, machines []machine) (fault, error) {
	when, what, ok := strings.Cut(text, "=")
	if !ok {
		return fault{}, errors.New("must have the form TIME=FAULT, such as 5s=kill:2")
	}
	at, err := time.ParseDuration(when)
	if err != nil || at < 0 {
		return fault{}, fmt.Errorf("the time must be a duration of 0 or more, such as 5s or 1m30s; got %q", when)
	}
	name, targets, _ := strings.Cut(what, ":")
	f := fault{at: at, text: what, kind: run.Kind(name)}
	if f.kind.Has(run.Preempts) || f.kind.HasOnly(run.DelaysGoroutine) {
		var parameters string
		targets, parameters, _ = strings.Cut(targets, ":")
		if f.measures, err = parseScheduling(f.kind, parameters); err != nil {
			return fault{}, err
		}
	}
	parts := []string{targets}
	switch naming := f.kind.Fault().Names; {
	case !f.kind.Known():
		return fault{}, fmt.Errorf("unknown fault %q; %s", name, spelling.Hint(name, FaultKinds()))
	case !supported(f.kind):
		return fault{}, fmt.Errorf(
			"fault %q needs settings that only a scenario can give; choose one of %s",
			name, strings.Join(FaultKinds(), ", "))
	case naming == run.NamesNobody:
		if targets != "" {
			return fault{}, fmt.Errorf("%s applies to the whole network and takes no machines", name)
		}
		return f, nil
	case naming == run.NamesSides, naming == run.NamesDirection, naming == run.NamesLinks:
		if parts = strings.Split(targets, "/"); len(parts) != 2 {
			return fault{}, fmt.Errorf("%s needs two sides separated by a slash, such as %[1]s:1/2,3", f.kind)
		}
	}
	for _, part := range parts {
		var side []string
		for name := range strings.SplitSeq(part, ",") {
			if name == string(scenarios.All) && len(parts) == 1 && !slices.Contains(namesOf(machines), name) {
				side = namesOf(machines)
				break
			}
			found, err := findMachine(name, machines)
			if err != nil {
				return fault{}, err
			}
			side = append(side, found)
		}
		f.sides = append(f.sides, side)
	}
	return f, nil
}

// parseScheduling parses what follows the machines: DURATION:SITE for a delay, and any sites for a preempt.
func parseScheduling(kind run.Kind, text string) (m scenarios.Parameters, err error) {
	m.Site = text
	if kind.HasOnly(run.DelaysGoroutine) {
		var length string
		length, m.Site, _ = strings.Cut(text, ":")
		m.Delay, err = time.ParseDuration(length)
		if err != nil || m.Delay <= 0 || m.Delay > time.Hour || m.Site == "" {
			return m, errors.New("delay needs machines, a duration of up to 1h and a site, such as " +
				"delay:2:12ms:store.go:88")
		}
		return m, sim.CheckSite(m.Site)
	}
	return m, sim.Preemption{Sites: m.Sites()}.Check()
}

// preemptAll returns the fault of --preempt.
func preemptAll(machines []machine) fault {
	return fault{text: string(run.KindPreempt), kind: run.KindPreempt, sides: [][]string{namesOf(machines)}}
}

func namesOf(machines []machine) (names []string) {
	for _, m := range machines {
		names = append(names, m.name)
	}
	return names
}

// findMachine finds a machine by number or name.
func findMachine(text string, machines []machine) (string, error) {
	if number, err := strconv.Atoi(text); err == nil && number >= 1 && number <= len(machines) {
		return machines[number-1].name, nil
	}
	names := namesOf(machines)
	if slices.Contains(names, text) {
		return text, nil
	}
	return "", fmt.Errorf("unknown machine %q; give a number from 1 to %d, or one of %s",
		text, len(machines), strings.Join(names, ", "))
}

// inject injects the fault through the simulated stage. number counts the faults from 1.
func (f fault) inject(ctx context.Context, stage *simulated.Stage, number int, seed uint64) error {
	var all []string
	for _, m := range stage.World().Machines() {
		all = append(all, m.Name())
	}
	resolved, err := execution.InjectionOn(f.kind, f.sides, all, number, seed)
	if err != nil {
		return err
	}
	resolved.Parameters = f.measures
	_, err = stage.Inject(ctx, resolved)
	return err
}
