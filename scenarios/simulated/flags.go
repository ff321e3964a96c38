package simulated

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/scenarios"
	"muster/sim"
)

// flagRefused is how flag packages complain of a flag that a program does not have.
var flagRefused = regexp.MustCompile(
	`(?i)\b(not defined|unknown|unrecogni[sz]ed|undefined|invalid|unexpected|no such)\b`)

// flagNames finds what may be a flag's name, without its hyphens.
var flagNames = regexp.MustCompile(`[a-zA-Z0-9]+([-_.][a-zA-Z0-9]+)*`)

// reactsWithin is how long a node takes at most to refuse its command line.
const reactsWithin = 200 * time.Millisecond

// RefusedFlag boots one node as a scenario wants it, and returns the first flag that it does not know: "" if it takes
// them all. It finds no other mistakes; a run shows those.
func (p *Programs) RefusedFlag(scenario scenarios.Scenario) (flag string, err error) {
	s := New(p, Options{})
	defer func() { err = joinClosed(err, s) }()
	var said []string
	if s.world, err = sim.New(sim.Options{Output: func(line sim.Line) { said = append(said, line.Text) }}); err != nil {
		return "", err
	}
	alone := scenario.Cluster
	alone.Nodes, alone.Spares = 1, 0
	deployment := scenarios.Deployment{
		Profile: scenario.Profiles[0], Cluster: alone, Faults: scenario.Drawn(1).Plan.Kinds(),
	}
	if _, err := s.bootNodes(deployment); err != nil {
		return "", err
	}
	if err := s.world.Run(reactsWithin); err != nil {
		return "", err
	}
	node := s.machines[0]
	if node.Status() != sim.Exited || node.Exit().Code == 0 {
		return "", nil
	}
	for _, line := range said {
		if !flagRefused.MatchString(line) {
			continue
		}
		for _, argument := range node.Arguments() {
			name, _, _ := strings.Cut(argument, "=")
			bare := strings.TrimLeft(name, "-")
			if bare != name && slices.Contains(flagNames.FindAllString(line, -1), bare) {
				return "--" + bare, nil
			}
		}
	}
	return "", nil
}

// joinClosed closes a stage, and returns an error that there was before, or the one about closing.
func joinClosed(err error, s *Stage) error {
	if closing := s.Close(); err == nil && closing != nil {
		return fmt.Errorf("closing the stage: %w", closing)
	}
	return err
}
