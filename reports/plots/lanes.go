package plots

import (
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
)

// State is the state of a node or an application in its lane.
type State int

// The states. Running is a node that is up but has not logged its Raft role.
const (
	Running State = iota
	Follower
	Candidate
	Leader
	Down
	Paused
)

// The further states of applications. For them, Running means that there is no list of a node to compare with.
const (
	NotStarted State = Paused + 1 + iota
	// Listed, PartlyListed and Unlisted: all, some or none of the nodes that answer list a running provider.
	Listed
	PartlyListed
	Unlisted
	DownButListed
	// UpToDate, OutOfDate and NoList describe the list of a running consumer.
	UpToDate
	OutOfDate
	NoList
	// Served, SomeFail and AllFail describe the requests to a consumer, in a lane of their own.
	Served
	SomeFail
	AllFail
)

// stateLook is how a state is drawn.
type stateLook struct {
	state     State
	label     string
	hue, text hue
}

var states = []stateLook{
	{Leader, "leader", good, paper},
	{Candidate, "candidate", unsure, paper},
	{Follower, "follower", quiet, ink},
	{Running, "running, role unknown", absent, ink},
	{Paused, "paused", faultClock, paper},
	{Down, "down", gone, paper},
}

// Stretch is a period in which a node was in one state.
type Stretch struct {
	From, Until time.Duration
	State       State
	// Text labels the stretch if there is room: "term 3".
	Text string
}

// Belief is a period in which a node considered one node the leader.
type Belief struct {
	From, Until time.Duration
	// Leader is the index of that node's lane, or negative for none.
	Leader int
}

// Lane is the history of one node or application.
type Lane struct {
	Node      string
	Stretches []Stretch
	Beliefs   []Belief
	// Faults are those that were aimed at an application, in order.
	Faults []Window
}

// Lanes shows leadership over time: each node's Raft state and term, whether its machine was up, and which node it
// considered the leader.
func Lanes(t Timeline, lanes []Lane) Picture {
	p := t.panel("", vg.Length(32*len(lanes)))
	p.plot.Y.Min, p.plot.Y.Max = -float64(len(lanes))+0.5, 0.5
	var names plot.ConstantTicks
	beliefs := make([][]span, len(lanes))
	for _, look := range states {
		if boxes := stateBoxes(lanes, look.state, func(s Stretch) string { return s.Text }); len(boxes) > 0 {
			p.legend = append(p.legend, entry{look.label, look.hue, block})
			p.plot.Add(spans{boxes: boxes, hue: look.hue, textHue: look.text})
		}
	}
	for i, lane := range lanes {
		names = append(names, plot.Tick{Value: -float64(i) + 0.06, Label: lane.Node})
		for _, b := range lane.Beliefs {
			if b.Leader >= 0 && b.Leader < len(lanes) {
				beliefs[b.Leader] = append(beliefs[b.Leader], thinBox(i, b.From, b.Until))
			}
		}
	}
	p.plot.Y.Tick.Marker = names
	for i, boxes := range beliefs {
		if len(boxes) > 0 {
			p.plot.Add(spans{boxes: boxes, hue: nodeHue(i)})
			p.legend = append(p.legend, entry{"sees " + lanes[i].Node + " as leader", nodeHue(i), line})
		}
	}
	return render("leaders", "Leadership",
		"Each node's Raft state as it logged it, with its term where there is room; the thin line below shows which "+
			"node it considered the leader.",
		newFaultLabels(t), p)
}

// stateBoxes returns a labelled box for each stretch of the lanes that has a state.
func stateBoxes(lanes []Lane, state State, label func(Stretch) string) (boxes []span) {
	for i, lane := range lanes {
		for _, s := range lane.Stretches {
			if y := -float64(i); s.State == state {
				boxes = append(boxes, span{s.From.Seconds(), s.Until.Seconds(), y - 0.12, y + 0.38, label(s)})
			}
		}
	}
	return boxes
}

// thinBox returns the thin line below the lane with an index, for a period.
func thinBox(lane int, from, until time.Duration) span {
	return span{from.Seconds(), until.Seconds(), -float64(lane) - 0.33, -float64(lane) - 0.19, ""}
}
