package simulated

import (
	"context"
	"fmt"
	"strings"

	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
)

// failpointsFile is the path of a node's failpoints file.
const failpointsFile = "/failpoints"

// defectFaults switches failpoints on and off in running nodes.
var defectFaults = map[run.Kind]translation{
	run.KindFailpoint: {evidence: switchedOn,
		each: func(_ context.Context, s *Stage, now *injected, m *sim.Machine) error {
			return s.setFailpoints(m, append(s.failpoints[m.Name()], failpointLine(now.injection)))
		}},
	run.KindFailpointOff: {each: func(_ context.Context, s *Stage, _ *injected, m *sim.Machine) error {
		return s.setFailpoints(m, nil)
	}},
}

// failpointLine returns the line of a failpoints file that enables a fault's defect.
func failpointLine(fault scenarios.Injection) string {
	return fault.Failpoint + "=" + fault.Term + "\n"
}

// setFailpoints writes a node's failpoints file and makes the node reload it.
func (s *Stage) setFailpoints(m *sim.Machine, lines []string) error {
	s.failpoints[m.Name()] = lines
	if err := writeFile(m, failpointsFile, strings.Join(lines, "")); err != nil {
		return err
	}
	return s.reload(m)
}

// listen counts the run.EventFailpointEnabled events of each node.
func (s *Stage) listen(line sim.Line) {
	if len(s.failpoints) == 0 {
		return
	}
	if event, ok := run.ParseNodeEvent(line.Machine, run.LogLine{Stream: line.Stream, Text: line.Text}); ok &&
		event.Name == run.EventFailpointEnabled {
		s.enabled[line.Machine]++
	}
}

// switchedOn reports how many of the target nodes have enabled a failpoint since the injection.
func switchedOn(s *Stage, now *injected) scenarios.Evidence {
	said := 0
	for i, name := range now.injection.Machines {
		if s.enabled[name] > now.enabled[i] {
			said++
		}
	}
	return scenarios.Evidence{
		HadEffect: said > 0, Text: fmt.Sprintf("%d of %d nodes enabled the defect", said, len(now.injection.Machines)),
	}
}
