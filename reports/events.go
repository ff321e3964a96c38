package reports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/model/run"
)

// eventsShown is the maximum number of rows in the table of events.
const eventsShown = 1000

// shownEvent is a row of a table of events.
type shownEvent struct {
	T     time.Duration
	Node  string
	Name  string
	Text  string
	Mood  string
	Count int
}

// tables returns the member state changes and the nodes' other events. Consecutive identical events of a node share a
// row. leftOut counts the rows beyond eventsShown.
func (s *shownRun) tables() (members, events []shownEvent, leftOut int) {
	latest := map[string]int{} // node: index of its latest row
	for _, e := range s.events {
		switch {
		case e.Name == run.EventMemberState:
			members = append(members, shownEvent{
				T: e.T, Node: e.Machine, Name: s.nodeName(e.Text("member")) + " is " + e.Text("state"),
				Text: s.attributes(e, "member", "state"), Mood: cmp.Or(memberMoods[e.Text("state")], "unsure"),
				Count: 1,
			})
		case notable(e.Name):
			row := shownEvent{T: e.T, Node: e.Machine, Name: e.Name, Text: s.attributes(e), Count: 1}
			if at, ok := latest[e.Machine]; ok && events[at].Name == row.Name && events[at].Text == row.Text {
				events[at].Count++
				continue
			}
			latest[e.Machine] = len(events)
			events = append(events, row)
		}
	}
	shown := thinned(events)
	return members, shown, len(events) - len(shown)
}

// thinned returns about eventsShown of some events, over all of their time. Each name gets an equal share of the rows
// that rarer names leave.
func thinned(events []shownEvent) []shownEvent {
	counts := map[string]int{}
	for _, e := range events {
		counts[e.Name]++
	}
	share, room, names := len(events), eventsShown, len(counts)
	for _, count := range slices.Sorted(maps.Values(counts)) {
		if count*names > room {
			share = max(1, room/names)
			break
		}
		room -= count
		names--
	}
	seen := map[string]int{}
	return slices.DeleteFunc(events, func(e shownEvent) bool {
		seen[e.Name]++
		return seen[e.Name]*share%counts[e.Name] >= share
	})
}

// notable reports whether a log line's message is one of the stable names, such as "raft.state", and not a sentence.
func notable(name string) bool {
	return strings.Contains(name, ".") && !strings.ContainsAny(name, " :") && !strings.HasSuffix(name, ".")
}

// memberMoods holds the CSS classes of the states that are certain.
var memberMoods = map[string]string{"UP": "good", "DOWN": "bad"}

// attributes formats an event's attributes, sorted by name. It omits the empty attributes, the standard attributes, and
// the attributes that the parameter but names. Node addresses get the node's name.
func (s *shownRun) attributes(e run.NodeEvent, but ...string) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(e.Attributes)) {
		if name == "time" || name == "level" || name == "node" || slices.Contains(but, name) {
			continue
		}
		value := fmt.Sprint(e.Attributes[name])
		if value == "" {
			continue
		}
		if named, ok := s.names[value]; ok && named != value {
			value = fmt.Sprintf("%s (%s)", named, value)
		}
		parts = append(parts, name+"="+value)
	}
	return strings.Join(parts, "  ")
}
