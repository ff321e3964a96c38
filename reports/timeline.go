package reports

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"muster/checker"
	"muster/checker/account"
	"muster/checker/linearizability"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/plots"
	"muster/reports/timeline"
	"muster/reports/timeline/link"
)

// pageLimit is the size limit of a run's page, in bytes. The timeline gets the space that is left, but at least
// minRoom.
const (
	pageLimit = 5_000_000
	minRoom   = 1_000_000
)

// drawnPage is a run's page with porcupine's diagrams.
type drawnPage struct {
	runPage
	Diagrams       linearizability.Diagrams
	PackedDiagrams string
}

// render returns a run's page with its diagrams and the data of its timeline.
func (s *shownRun) render(ctx context.Context, shown runPage) ([]byte, error) {
	in := checker.Input{Run: s.Run.Upgraded(s.history), Plan: s.plan, History: s.history}
	diagrams := checker.Diagrams(ctx, in, s.Verdicts)
	packed, err := timeline.Encode(diagrams.Drawn)
	if err != nil {
		return nil, fmt.Errorf("packing the diagrams: %w", err)
	}
	text, err := page("run.html", drawnPage{shown, diagrams, string(packed)})
	if err != nil {
		return nil, err
	}
	r := timeline.Run{
		Timeline: s.timeline, Nodes: s.lanes(), History: s.history, Operations: s.operations(),
		Verdicts: s.byUrgency(), WrongLists: s.wrongLists(func(*account.Lapse) bool { return true }),
		Addresses: shown.Addresses, Applications: s.applications,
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
	packed, err = timeline.Pack(r, max(pageLimit-len(text), minRoom))
	if err != nil {
		return nil, fmt.Errorf("packing the timeline: %w", err)
	}
	place := []byte(`<section id="timeline" data-packed="`)
	before, after, _ := bytes.Cut(text, place)
	return slices.Concat(before, place, packed, after), nil
}

// focusOn returns the moment, the node and the instance of a piece of evidence.
func focusOn(e verdict.Evidence, label string) link.Focus {
	f := link.Focus{From: e.T, Viewers: []string{e.Node}, Address: e.Instance, Label: label}
	if e.Service != nil {
		f.Service = e.Service.String()
	}
	return f
}

// evidenceLink's label is the beginning of the title of a violation in the timeline, and so selects it.
func evidenceLink(property verdict.Property, e verdict.Evidence) string {
	return link.To(focusOn(e, string(property)))
}

func incidentLink(i verdict.Incident) string {
	const maxLabel = 160
	f := focusOn(i.Evidence, words.Truncated(i.Harm(), maxLabel))
	f.From, f.To, f.Viewers = i.From, i.To, i.Viewers
	return link.To(f)
}

func areaLink(a plots.Area) string {
	return link.To(link.Focus{From: a.At, To: a.Until, Viewers: []string{a.Node}, Label: a.Label})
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
