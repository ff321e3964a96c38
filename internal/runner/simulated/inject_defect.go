package simulated

import (
	"fmt"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/sim"
)

// failpointsFile is the path of a node's failpoints file.
const failpointsFile = "/failpoints"

// setFailpoints writes a node's failpoints file and makes the node reload it.
func (s *Stage) setFailpoints(m *sim.Machine, text string) error {
	s.failpoints[m.Name()] = text
	if err := writeFile(m, failpointsFile, text); err != nil {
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

// defectEvidence reports how many of the target nodes have enabled a failpoint since the injection.
func (s *Stage) defectEvidence(now *injected) execution.Evidence {
	said := 0
	for i, name := range now.injection.Machines {
		if s.enabled[name] > now.enabled[i] {
			said++
		}
	}
	return execution.Evidence{
		HadEffect: said > 0, Text: fmt.Sprintf("%d of %d nodes enabled the defect", said, len(now.injection.Machines)),
	}
}
