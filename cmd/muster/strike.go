package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
)

// strike is a fault given to `muster run` with --at.
type strike struct {
	at   time.Duration
	text string
	kind run.Kind
	// sides are groups of machine names: two for a kind with sides, none for a heal, and otherwise one.
	sides [][]string
}

// runSupports reports whether `muster run` supports a kind. It must need no measure and no knowledge of the program.
func runSupports(kind run.Kind) bool {
	needs := slices.DeleteFunc(slices.Clone(kind.Fault().Needs), func(need run.Need) bool {
		return need == run.NeedsNames
	})
	return kind.Known() && len(kind.Fault().Measures)+len(needs) == 0 && kind.Family() != run.DefectFamily
}

// sided reports whether a kind has sides.
func sided(kind run.Kind) bool {
	switch kind.Fault().Names {
	case run.NamesSides, run.NamesWay, run.NamesLinks:
		return true
	}
	return false
}

// runKinds returns the kinds that `muster run` supports, in the order of run.Kinds.
func runKinds() []string {
	var names []string
	for _, kind := range run.Kinds() {
		if runSupports(kind) {
			names = append(names, string(kind))
		}
	}
	return names
}

// parseStrikes parses the values of --at and sorts them by time.
func parseStrikes(texts []string, machines []machinePlan) ([]strike, error) {
	var strikes []strike
	for _, text := range texts {
		s, err := parseStrike(text, machines)
		if err != nil {
			return nil, fmt.Errorf("--at %q: %w", text, err)
		}
		strikes = append(strikes, s)
	}
	slices.SortStableFunc(strikes, func(a, b strike) int { return cmp.Compare(a.at, b.at) })
	return strikes, nil
}

func parseStrike(text string, machines []machinePlan) (strike, error) {
	when, what, ok := strings.Cut(text, "=")
	if !ok {
		return strike{}, fmt.Errorf("want TIME=FAULT, for example 5s=kill:2")
	}
	at, err := time.ParseDuration(when)
	if err != nil || at < 0 {
		return strike{}, fmt.Errorf("time %q: want a duration such as 5s or 1m30s", when)
	}
	name, whom, _ := strings.Cut(what, ":")
	s := strike{at: at, text: what, kind: run.Kind(name)}
	parts := []string{whom}
	switch {
	case !s.kind.Known():
		return strike{}, fmt.Errorf("fault %q: want one of %s", name, strings.Join(runKinds(), ", "))
	case !runSupports(s.kind):
		return strike{}, fmt.Errorf(
			"fault %q needs settings that only a scenario has: want one of %s",
			name, strings.Join(runKinds(), ", "))
	case s.kind.Fault().Names == run.NamesNobody:
		if whom != "" {
			return strike{}, fmt.Errorf("%s is for the whole network: want no machines", name)
		}
		return s, nil
	case sided(s.kind):
		if parts = strings.Split(whom, "/"); len(parts) != 2 {
			return strike{}, fmt.Errorf("want two sides, for example %s:1/2,3", s.kind)
		}
	}
	for _, part := range parts {
		var side []string
		for name := range strings.SplitSeq(part, ",") {
			found, err := machineCalled(name, machines)
			if err != nil {
				return strike{}, err
			}
			side = append(side, found)
		}
		s.sides = append(s.sides, side)
	}
	return s, nil
}

// machineCalled finds a machine by number or name.
func machineCalled(text string, machines []machinePlan) (string, error) {
	if number, err := strconv.Atoi(text); err == nil && number >= 1 && number <= len(machines) {
		return machines[number-1].name, nil
	}
	var names []string
	for _, m := range machines {
		if m.name == text {
			return text, nil
		}
		names = append(names, m.name)
	}
	return "", fmt.Errorf("machine %q: want a number from 1 to %d or one of %s",
		text, len(machines), strings.Join(names, ", "))
}

// do injects the fault through the simulated stage. number counts the strikes from 1.
func (s strike) do(ctx context.Context, stage *simulated.Stage, number int, seed uint64) error {
	var all []string
	for _, m := range stage.World().Machines() {
		all = append(all, m.Name())
	}
	strike, err := scenarios.StrikeOn(s.kind, s.sides, all, number, seed)
	if err != nil {
		return err
	}
	_, err = stage.Strike(ctx, strike)
	return err
}
