package trace

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"muster/internal/engine/records"
	"muster/internal/engine/runs"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim"
)

// state prints the state of a run that is paused at one moment.
type state struct {
	folder    run.Folder
	before    run.Run
	execution *scenarios.Execution
	at        runs.Moment
}

// linesShown is the number of output lines shown per machine. maxLineLength is their maximum length in bytes.
const (
	linesShown    = 3
	maxLineLength = 160
)

func (s state) write(to io.Writer) error {
	stage, ok := s.execution.Stage().(*simulated.Stage)
	if !ok {
		return errors.New("only simulated runs can be inspected")
	}
	world := stage.World()
	events, err := s.folder.NodeEvents()
	if err != nil {
		return err
	}
	pending, err := s.pending()
	if err != nil {
		return err
	}
	out := bufio.NewWriter(to)
	fmt.Fprintf(out, "%s at %v of %s, seed %d: %s\n", s.folder, s.at, runs.Seconds(s.before.Lasted),
		s.before.Seed, s.before.Scenario)
	fmt.Fprintf(out, "%d trace records so far, hash %016x\n", world.TraceRecords(), world.TraceHash())
	s.machines(out, world)
	s.clusterViews(out, events)
	s.faults(out, world)
	s.connections(out, world)
	s.lastOutput(out, world)
	s.operations(out, pending)
	return out.Flush()
}

// machines prints the status, clock and memory of each machine.
func (s state) machines(out io.Writer, world *sim.World) {
	fmt.Fprintln(out, "\nMachines")
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "  name\taddress\tstatus\tboot\twall clock\tclock skew\tmemory")
	for _, m := range world.Machines() {
		memory := "-"
		if size := m.MemorySize(); size > 0 {
			memory = fmt.Sprintf("%.0f MB", float64(size)/1e6)
		}
		fmt.Fprintf(table, "  %s\t%s\t%s\t%d\t%s\t%v\t%s\n", m.Name(), m.Address(), m.Status(), m.BootNumber(),
			m.Clock().Wall().Format("15:04:05.000"), m.Clock().Skew(), memory)
	}
	table.Flush()
}

// clusterViews prints what each node last logged about itself, the leader and its peers.
func (s state) clusterViews(out io.Writer, events []run.NodeEvent) {
	names := map[string]string{"": "none"}
	for _, m := range s.before.Machines {
		names[m.Address] = m.Name
	}
	named := func(address string) string { return cmp.Or(names[address], address) }
	fmt.Fprintln(out, "\nEach node's view of the cluster, as it last logged it")
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for _, node := range s.before.Nodes() {
		raft, leader := "-", ""
		members := map[string]string{}
		for _, e := range events {
			if e.Machine != node || e.T > s.at.Duration {
				continue
			}
			switch e.Name {
			case run.EventNodeStart:
				raft, leader = "-", ""
				clear(members)
			case run.EventRaftState:
				raft = fmt.Sprintf("%s since term %.0f", e.Text("state"), e.Number("term"))
			case run.EventRaftLeader:
				leader = fmt.Sprintf("leader: %s (term %.0f)", named(e.Text("leader")), e.Number("term"))
			case run.EventMemberState:
				members[named(e.Text("member"))] = e.Text("state")
			}
		}
		var states []string
		for member, status := range members {
			states = append(states, member+" "+status)
		}
		slices.Sort(states)
		row := strings.Join([]string{node, raft, leader, strings.Join(states, ", ")}, "\t")
		fmt.Fprintf(table, "  %s\n", strings.TrimRight(row, "\t"))
	}
	table.Flush()
}

// faults prints the active faults, and the links that are cut or clogged.
func (s state) faults(out io.Writer, world *sim.World) {
	fmt.Fprintln(out, "\nActive faults")
	listed := false
	for _, fault := range s.execution.Injections() {
		if fault.Skipped == "" && fault.Until == 0 && !fault.Ends() {
			fmt.Fprintf(out, "  %s, since %s\n", fault.Text, runs.Seconds(fault.At))
			listed = true
		}
	}
	for _, each := range []struct {
		what  string
		links []sim.Direction
	}{{"cut", world.Cuts()}, {"clogged", world.Clogs()}} {
		var links []string
		for _, link := range each.links {
			links = append(links, link.From.Name()+" > "+link.To.Name())
		}
		if len(links) > 0 {
			fmt.Fprintf(out, "  %s: %s\n", each.what, strings.Join(links, ", "))
			listed = true
		}
	}
	if !listed {
		fmt.Fprintln(out, "  none")
	}
	if next, more := s.execution.Next(); more {
		fmt.Fprintf(out, "  the next fault is injected at %s\n", runs.Seconds(next))
	}
}

// connections prints the number of connections per pair of machines. It also lists the connections that are still
// connecting or have unacknowledged data.
func (s state) connections(out io.Writer, world *sim.World) {
	fmt.Fprintln(out, "\nConnections")
	open := map[string]int{}
	var notes []string
	for _, c := range world.Connections() {
		peer := c.Remote.String()
		if c.Peer != nil {
			peer = c.Peer.Name()
		}
		link := c.Machine.Name() + " > " + peer
		open[link]++
		switch {
		case !c.Open:
			notes = append(notes, fmt.Sprintf("%s (%s > %s) is still connecting", link, c.Local, c.Remote))
		case c.Unacknowledged > 0:
			notes = append(notes,
				fmt.Sprintf("%s (%s > %s): %d bytes are unacknowledged", link, c.Local, c.Remote, c.Unacknowledged))
		}
	}
	for _, link := range slices.Sorted(maps.Keys(open)) {
		fmt.Fprintf(out, "  %s: %d\n", link, open[link])
	}
	for _, line := range notes {
		fmt.Fprintf(out, "  %s\n", line)
	}
}

// lastOutput prints the latest lines of each machine.
func (s state) lastOutput(out io.Writer, world *sim.World) {
	fmt.Fprintln(out, "\nLatest output")
	for _, m := range world.Machines() {
		lines := m.LastWords()
		for _, line := range lines[max(0, len(lines)-linesShown):] {
			if len(line) > maxLineLength {
				line = strings.ToValidUTF8(line[:maxLineLength], "") + " …"
			}
			fmt.Fprintf(out, "  %-8s %s\n", m.Name(), line)
		}
	}
}

// pending returns the clients' operations that have started but not finished.
func (s state) pending() ([]model.Record, error) {
	history, err := records.Read(s.folder)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var pending []model.Record
	for _, r := range history.Records {
		switch {
		case r.T > s.at.Duration || r.Phase == model.Event:
		case r.Phase == model.Invoke:
			pending = append(pending, r)
		default:
			pending = slices.DeleteFunc(pending, func(p model.Record) bool {
				return p.Client == r.Client && p.Op == r.Op
			})
		}
	}
	return pending, nil
}

func (s state) operations(out io.Writer, pending []model.Record) {
	fmt.Fprintf(out, "\nPending client operations: %d\n", len(pending))
	for _, p := range pending {
		fmt.Fprintf(out, "  %s #%d: %s of %s at %s, since %s\n", p.Client, p.Op, p.Call, p.Service,
			cmp.Or(p.Node, "-"), runs.Seconds(p.T))
	}
}
