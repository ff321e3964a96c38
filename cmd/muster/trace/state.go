package trace

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"muster/internal/runner/runs"
	"muster/model"
	"muster/model/records"
	"muster/model/run"
	"muster/model/words"
	"muster/sim"
)

// state prints the state of a run that is paused at one moment.
type state struct {
	folder run.Folder
	before run.Run
	at     runs.Moment
	world  sim.View
	// injected are the faults so far, without an Until if they are active. next is the time of the next, or 0.
	injected []run.Injection
	next     time.Duration
}

func (s state) write(to io.Writer) error {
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
	fmt.Fprintf(out, "%d trace records so far, hash %016x\n", s.world.TraceRecords, s.world.TraceHash)
	fmt.Fprint(out, "\nMachines\n", s.world.Machines)
	if len(events) > 0 {
		s.clusterViews(out, events)
	}
	s.faults(out)
	fmt.Fprint(out, "\nConnections\n", s.world.Connections, "\nLatest output\n", s.world.Output)
	s.operations(out, pending)
	return out.Flush()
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
		fmt.Fprintf(table, "  %s\n", words.OneLine(strings.TrimRight(row, "\t")))
	}
	table.Flush()
}

// faults prints the active faults, and the links that are cut or clogged.
func (s state) faults(out io.Writer) {
	fmt.Fprintln(out, "\nActive faults")
	listed := false
	for _, fault := range s.injected {
		if fault.Skipped == "" && fault.Until == 0 && !fault.Ends() {
			fmt.Fprintf(out, "  %s, since %s\n", fault.Text, runs.Seconds(fault.At))
			listed = true
		}
	}
	fmt.Fprint(out, s.world.Links)
	if !listed && s.world.Links == "" {
		fmt.Fprintln(out, "  none")
	}
	if s.next > 0 {
		fmt.Fprintf(out, "  the next fault is injected at %s\n", runs.Seconds(s.next))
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
		what := string(p.Call)
		if p.Service != (model.Service{}) {
			what += " of " + p.Service.String()
		}
		fmt.Fprintf(out, "  %s #%d: %s at %s, since %s\n", p.Client, p.Op, what,
			cmp.Or(p.Node, "-"), runs.Seconds(p.T))
	}
}
