package simulated

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/machine"
)

// failpointsFile is where a node is told to look for failpoints.
const failpointsFile = "/failpoints"

// guests returns the programs that have run.
func (s *Stage) guests() []run.Guest {
	for _, now := range s.struck {
		if now.strike.Kind == run.KindUpgrade {
			return append(slices.Clone(s.programs.guests), s.programs.next.guest)
		}
	}
	return s.programs.Guests()
}

// ofDefects switches failpoints on and off in running nodes.
var ofDefects = map[run.Kind]translation{
	run.KindFailpoint: {evidence: switchedOn,
		each: func(_ context.Context, s *Stage, now *struck, m *sim.Machine) error {
			return s.setFailpoints(m, append(s.failpoints[m.Name()], now.strike.Failpoint+"="+now.strike.Term+"\n"))
		}},
	run.KindFailpointOff: {each: func(_ context.Context, s *Stage, _ *struck, m *sim.Machine) error {
		return s.setFailpoints(m, nil)
	}},
}

// setFailpoints writes the file that names a node's failpoints, and tells the node to read it.
func (s *Stage) setFailpoints(m *sim.Machine, lines []string) error {
	s.failpoints[m.Name()] = lines
	if err := giveFile(m, failpointsFile, strings.Join(lines, "")); err != nil {
		return err
	}
	if m.Status() != sim.Running {
		return nil // it reads the file when it starts
	}
	return m.Signal(machine.Hangup)
}

// listen notices nodes that say that they switched a failpoint on.
func (s *Stage) listen(line sim.Line) {
	if len(s.failpoints) == 0 {
		return
	}
	if event, ok := run.ParseNodeEvent(line.Machine, run.LogLine{Stream: line.Stream, Text: line.Text}); ok &&
		event.Name == run.EventFailpointEnabled {
		s.enabled[line.Machine]++
	}
}

// switchedOn returns how many nodes have said since a strike that they switched a failpoint on.
func switchedOn(s *Stage, now *struck) scenarios.Evidence {
	said := 0
	for i, name := range now.strike.Machines {
		if s.enabled[name] > now.enabled[i] {
			said++
		}
	}
	return scenarios.Evidence{
		Bit: said > 0, Text: fmt.Sprintf("%d of %d nodes switched it on", said, len(now.strike.Machines)),
	}
}
