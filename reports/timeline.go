package reports

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"muster/model/run"
	"muster/model/words"
	"muster/reports/timeline"
)

// pageLimit is the size limit of a run's page, in bytes. The timeline gets the space that is left, but at least
// minRoom.
const (
	pageLimit = 5_000_000
	minRoom   = 1_000_000
)

// render returns a run's page with the data of its timeline.
func (s *shownRun) render(shown runPage) ([]byte, error) {
	text, err := page("run.html", shown)
	if err != nil {
		return nil, err
	}
	r := timeline.Run{
		Timeline: s.timeline, Nodes: s.lanes(), History: s.history, Operations: s.operations(),
		Verdicts: s.byUrgency(), WrongLists: s.Figures.WrongLists, Addresses: shown.Addresses,
		Applications: s.applications,
	}
	for _, e := range s.events {
		r.Log = append(r.Log, timeline.Line{T: e.T, Node: e.Machine, Name: e.Name, Text: s.attributes(e)})
	}
	if r.Log, err = s.withPlainLines(r.Log); err != nil {
		return nil, err
	}
	r.Log = withDelays(r.Log, s.delays)
	if r.Messages, err = s.Folder.ReadMessages(s.Run); err != nil {
		return nil, err
	}
	packed, err := timeline.Pack(r, max(pageLimit-len(text), minRoom))
	if err != nil {
		return nil, fmt.Errorf("packing the timeline: %w", err)
	}
	place := []byte(`<section id="timeline" data-packed="`)
	before, after, _ := bytes.Cut(text, place)
	return slices.Concat(before, place, packed, after), nil
}

// maxOutput limits one line of an application's output in the timeline, in characters.
const maxOutput = 2000

// withPlainLines adds the output of applications, in order of time. For a Go test, whose programs rarely log events, it
// also adds the nodes' output that is not an event.
func (s *shownRun) withPlainLines(log []timeline.Line) ([]timeline.Line, error) {
	for _, m := range s.Run.Machines {
		isNodeOfTest := s.fromTest() && slices.Contains(s.Run.Nodes(), m.Name)
		if !isNodeOfTest && !m.IsApplication() {
			continue
		}
		lines, err := s.Folder.ReadLogs(m.Name)
		if err != nil {
			return nil, err
		}
		for _, line := range lines {
			if m.IsApplication() {
				line.Text = words.Elided(line.Text, maxOutput)
			} else if _, isEvent := run.ParseNodeEvent(m.Name, line); isEvent {
				continue
			}
			log = append(log, timeline.Line{T: line.T, Node: m.Name, Name: "output", Text: line.Text})
		}
	}
	slices.SortStableFunc(log, func(a, b timeline.Line) int { return cmp.Compare(a.T, b.T) })
	return log, nil
}
