package reports

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"muster/model/run"
	"muster/reports/timeline"
)

// pageLimit is the size limit of a run's page, in bytes. The timeline gets the space that is left, but at least
// minRoom.
const (
	pageLimit = 5_000_000
	minRoom   = 1_000_000
)

// render returns a run's page with the data of its timeline.
func (s *story) render(shown runPage) ([]byte, error) {
	text, err := page("run.html", shown)
	if err != nil {
		return nil, err
	}
	r := timeline.Run{
		Timeline: s.timeline, Nodes: s.lanes(), History: s.history, Operations: s.operations(),
		Verdicts: s.byUrgency(), WrongLists: s.wrongLists, Addresses: shown.Addresses,
	}
	for _, e := range s.events {
		r.Log = append(r.Log, timeline.Line{T: e.T, Node: e.Machine, Name: e.Name, Text: s.attributes(e)})
	}
	if s.fromTest() {
		if r.Log, err = s.withPlainLines(r.Log); err != nil {
			return nil, err
		}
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

// withPlainLines adds the nodes' output that is not an event, in order of time. A test's programs rarely log events.
func (s *story) withPlainLines(log []timeline.Line) ([]timeline.Line, error) {
	for _, node := range s.Run.Nodes() {
		lines, err := s.Folder.ReadLogs(node)
		if err != nil {
			return nil, err
		}
		for _, line := range lines {
			if _, isEvent := run.ParseNodeEvent(node, line); !isEvent {
				log = append(log, timeline.Line{T: line.T, Node: node, Name: "output", Text: line.Text})
			}
		}
	}
	slices.SortStableFunc(log, func(a, b timeline.Line) int { return cmp.Compare(a.T, b.T) })
	return log, nil
}
