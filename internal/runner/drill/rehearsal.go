package drill

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"time"

	"muster/internal/runner/execution"
	"muster/internal/runner/operated"
	"muster/internal/runner/runbook"
	"muster/internal/runner/stage"
	"muster/model"
	"muster/model/run"
	"muster/registries"
	"muster/scenarios"
)

// Script is what a run would do to a cluster.
type Script struct {
	// Steps is the plan as it was played, and Kinds are the kinds of its faults.
	Steps []run.Injection
	Kinds []run.Kind
	// Commands holds the lines of each step by its number, and under 0 the lines that end the run.
	Commands map[int][]string
	Lasts    time.Duration
}

// Rehearse plays a fitted scenario without running a command. It contacts nothing.
func Rehearse(ctx context.Context, on operated.Cluster, scenario scenarios.Scenario, seed uint64) (Script, error) {
	scratch, err := os.MkdirTemp("", "muster-dry-run-")
	if err != nil {
		return Script{}, err
	}
	defer os.RemoveAll(scratch)
	r := &rehearsal{addresses: operated.Hosts(on.Spec.Target), commands: map[int][]string{}}
	r.injector = &runbook.Injector{File: on.Commands, Run: r.note, InOrder: true}
	resolved, err := scenarios.Resolve(scenario, seed)
	if err != nil {
		return Script{}, err
	}
	if _, err := execution.Drive(ctx, r, resolved, run.Folder(scratch)); err != nil {
		return Script{}, err
	}
	plan, err := run.Folder(scratch).ReadPlan()
	return Script{Steps: plan.Injections, Kinds: r.kinds, Commands: r.commands, Lasts: r.now}, err
}

// rehearsal is a stage without machines. It lets an execution resolve roles and times as in a real run, and collects
// the commands.
type rehearsal struct {
	addresses []string
	injector  *runbook.Injector
	recorder  *execution.Recorder
	load      model.Load
	kinds     []run.Kind
	now       time.Duration
	// stopped holds the nodes that a fault has stopped. leader is the node that leads in term.
	stopped []string
	leader  string
	term    uint64
	// commands holds the lines of each step by number, and under 0 the lines that end the run. step is the current
	// step.
	commands map[int][]string
	step     int
}

func (r *rehearsal) note(_ context.Context, c runbook.Command) error {
	r.commands[r.step] = append(r.commands[r.step], c.String()+"\n")
	return nil
}

func (r *rehearsal) Boot(_ context.Context, d execution.Deployment, to *execution.Recorder) ([]run.Machine, error) {
	r.recorder = to
	r.load = d.Load
	r.kinds = d.Faults
	var machines []run.Machine
	for i, address := range r.addresses {
		machines = append(machines, run.Machine{Name: scenarios.NodeName(i + 1), Address: address, Role: "node"})
	}
	return append(machines, run.Machine{Name: "clients", Role: "workload"}), nil
}

// Advance elects the first running node if the leader has stopped, and has it serve all clients.
func (r *rehearsal) Advance(ctx context.Context, until time.Duration) error {
	r.now = until
	for i, address := range r.addresses {
		name := scenarios.NodeName(i + 1)
		if slices.Contains(r.stopped, name) || r.leader != "" && !slices.Contains(r.stopped, r.leader) {
			continue
		}
		r.leader, r.term = name, r.term+1
		r.recorder.Printed(name, run.LogLine{Text: stage.Role(address, registries.State{Leads: true, Term: r.term})})
		for prefix, count := range map[string]int{"e": r.load.EphemeralClients, "p": r.load.PersistentClients} {
			for number := 1; number <= count; number++ {
				line, _ := json.Marshal(model.Record{ // it cannot fail
					Client: fmt.Sprint(prefix, number), Phase: model.OK, Call: model.Register, Node: name,
				})
				r.recorder.Printed("clients", run.LogLine{Stream: 1, Text: string(line)})
			}
		}
	}
	return ctx.Err()
}

func (r *rehearsal) Inject(ctx context.Context, injection execution.Injection) (time.Duration, error) {
	r.step = injection.Number
	if injection.Kind.Stops() {
		r.stopped = append(r.stopped, injection.Machines...)
	} else if injection.Kind.Ends() {
		r.stopped = slices.DeleteFunc(r.stopped,
			func(name string) bool { return slices.Contains(injection.Machines, name) })
	}
	return r.now, r.injector.Inject(ctx, injection)
}

func (r *rehearsal) Toggle(ctx context.Context, number int, active bool) error {
	r.step = number
	return r.injector.Toggle(ctx, number, active)
}

func (r *rehearsal) Finish(context.Context) (execution.Ending, error) {
	r.step = 0
	return execution.Ending{}, r.injector.UndoAll()
}

func (r *rehearsal) Name() string                    { return scenarios.StageLive }
func (r *rehearsal) Now() time.Duration              { return r.now }
func (r *rehearsal) Evidence(int) execution.Evidence { return execution.Evidence{} }
func (r *rehearsal) Clocks() []run.ClockSample       { return nil }
func (r *rehearsal) Close() error                    { return nil }
