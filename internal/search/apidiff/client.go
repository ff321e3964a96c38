package apidiff

import (
	"errors"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/internal/runner/simulated"
	"muster/model/api"
	"muster/model/difference"
	"muster/sim"
)

const (
	// patience is how long a client waits for an answer.
	patience = 15 * time.Second
	// slot is the time that the timetable gives a request, and stagger the time between the starts of two sequences.
	slot, stagger = 20 * time.Millisecond, 35 * time.Millisecond
	// maxBody limits what is read of an answer, in bytes.
	maxBody = 1 << 20
)

// transcript is what the clients saw in one run.
type transcript struct {
	// answers has a list for each sequence, with an element for each step that has begun.
	answers  [][]answer
	requests int
	// exit, if not empty, says how a node exited. That ends the run.
	exit string
	// hung is set if a request got no answer. That ends its sequence.
	hung bool
	hits []sim.Hit
}

// run runs sequences side by side, after a delay.
func run(world *sim.World, nodes []netip.AddrPort, delay time.Duration, group []named) (*transcript, error) {
	s := &scheduler{world: world}
	defer s.stop()
	t := &transcript{answers: make([][]answer, len(group))}
	running := len(group)
	for i, sequence := range group {
		c := &client{
			scheduler: s, machine: world.Machine(clientMachine), nodes: nodes, sequence: sequence,
			web: map[int]*webConnection{}, connections: map[string]*connection{}, ids: map[string]string{},
		}
		begin := world.Now() + delay + time.Duration(i+1)*stagger
		s.start(func() {
			c.run(begin, t, &t.answers[i])
			running--
		})
	}
	for {
		for _, m := range world.Machines() {
			if m.Name() != clientMachine && m.Status() == sim.Exited {
				t.exit = simulated.ExitReason(m)
				return t, nil
			}
		}
		s.runTasks()
		if running == 0 {
			return t, nil
		}
		if err := s.advance(); err != nil {
			return nil, err
		}
	}
}

// client runs one sequence.
type client struct {
	*scheduler
	machine  *sim.Machine
	nodes    []netip.AddrPort
	sequence named
	// web holds the HTTP connections by node, and connections the open gRPC connections by name.
	web         map[int]*webConnection
	connections map[string]*connection
	// ids holds the id of the latest connection with each name, and aliases replace the ids and ports of all.
	ids     map[string]string
	aliases []alias
	// datagrams holds the pushes over UDP. It is nil until the sequence subscribes that way, as a 1.x client does.
	datagrams *inbox
}

// alias replaces what a node or the machine has generated.
type alias struct {
	text, by string
	// word matches text where it is not part of a longer word.
	word *regexp.Regexp
}

func (c *client) alias(text, by string) {
	word := regexp.MustCompile(`\b` + regexp.QuoteMeta(strings.ToValidUTF8(text, "")) + `\b`)
	c.aliases = append(c.aliases, alias{text, by, word})
}

func connectionAlias(name string) string { return "id-of-" + name }

// portAlias is a number, because the port may be one in JSON.
func portAlias(name string) string { return strconv.Itoa(10000 + int(name[0])) }

// run runs the steps by their timetable, and adds their answers to a list.
func (c *client) run(due time.Duration, t *transcript, answers *[]answer) {
	defer c.closeAll()
	for at := range c.sequence.steps {
		if errors.Is(c.await(due, nil), errStopped) {
			return
		}
		s, began := c.sequence.step(at, c.ids), c.world.Now()
		got, err := c.perform(s)
		switch {
		case errors.Is(err, errStopped):
			return
		case errors.Is(err, errTimeout):
			got, t.hung = answer{failure: "no answer within " + patience.String()}, true
		case err != nil: // whether it was refused, closed or reset may depend on timing
			got = answer{failure: "the connection failed"}
		}
		for _, a := range c.aliases {
			if strings.Contains(got.body, a.text) {
				got.body = a.word.ReplaceAllLiteralString(got.body, a.by)
			}
		}
		got.at = began
		*answers = append(*answers, got)
		if s.Request != nil || s.Call != nil || s.Open != nil {
			t.requests++
			due += slot
		}
		if errors.Is(err, errTimeout) {
			return
		}
		// A slow answer does not shorten the pause by more than a little.
		due = max(due, c.world.Now()-5*slot) + s.Pause()
	}
	_ = c.await(due, nil) // a node may exit while it replicates the last write
}

// perform runs one step.
func (c *client) perform(s api.Step) (answer, error) {
	switch {
	case s.Request != nil:
		return c.ask(s.Node, *s.Request)
	case s.Open != nil:
		return c.open(s.Connection, s.Node, s.Open.Setup)
	case s.Gather != nil && s.Connection == "" && c.datagrams != nil:
		return c.datagrams.take(), nil
	}
	switch open := c.connections[s.Connection]; {
	case open == nil: // a wait, or the reducer has removed the step that opens it
	case s.Call != nil:
		return open.call(*s.Call)
	case s.Gather != nil:
		return open.take(), nil
	case s.Close:
		open.close()
		delete(c.connections, s.Connection)
	}
	return answer{}, nil
}

func (c *client) closeAll() {
	for _, node := range slices.Sorted(maps.Keys(c.web)) {
		c.web[node].close()
	}
	for _, name := range slices.Sorted(maps.Keys(c.connections)) {
		c.connections[name].close()
	}
}

// inbox holds the latest push of each subject. How many pushes lead to a state depends on timing.
type inbox struct{ latest map[string]any }

// put adds a push.
func (b *inbox) put(subject string, push map[string]any) {
	if b.latest == nil {
		b.latest = map[string]any{}
	}
	b.latest[subject] = push
}

// take returns the pushes since the last call.
func (b *inbox) take() answer {
	pushes := []any{}
	for _, subject := range slices.Sorted(maps.Keys(b.latest)) {
		pushes = append(pushes, b.latest[subject])
	}
	clear(b.latest)
	return answer{body: difference.Encode(map[string]any{"pushes": pushes})}
}

// subjectOf returns which subscription a list of instances belongs to.
func subjectOf(list any) string {
	members, _ := list.(map[string]any)
	return difference.Encode([]any{members["groupName"], members["name"], members["clusters"]})
}
