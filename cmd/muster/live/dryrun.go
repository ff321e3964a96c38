package live

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"muster/checker/exit"
	"muster/internal/runner/execution"
	"muster/internal/runner/operated"
	"muster/internal/runner/runbook"
	"muster/internal/runner/stage"
	"muster/internal/runner/system/source"
	"muster/internal/runner/target"
	"muster/model"
	"muster/model/run"
	"muster/registries"
	"muster/reports"
	"muster/scenarios"
)

// DryRun prints the commands that Run would run. It runs none, and contacts nothing.
func (s Session) DryRun(ctx context.Context) error {
	s.AllowsFaults = true
	selected := s.cluster().Select(s.Scenarios, s.seeds(), "--")
	selected.NotRun = source.NewRequest(s.Scenarios, selected.NotRun...).WithGaps(selected.NotRun)
	if len(selected.Scenarios) == 0 {
		return nothingToRun(selected.NotRun)
	}
	s.Scenarios = selected.Scenarios
	for _, line := range reports.OmissionLines(selected.NotRun) {
		fmt.Fprintln(s.Stderr, line)
	}
	if err := s.check(); err != nil {
		return err
	}
	separator := ""
	for _, scenario := range s.Scenarios {
		fitted, err := s.cluster().Fit(scenario)
		if err != nil {
			return err
		}
		for _, seed := range s.seeds() {
			fmt.Fprint(s.Stdout, separator)
			if err := s.printCommands(ctx, fitted, seed); err != nil {
				return err
			}
			separator = "\n"
		}
	}
	return exit.ForGaps(selected.NotRun)
}

// printCommands prints the commands of one run of a fitted scenario.
func (s Session) printCommands(ctx context.Context, scenario scenarios.Scenario, seed uint64) error {
	r, err := s.rehearse(ctx, scenario, seed)
	if err != nil {
		return err
	}
	var text strings.Builder
	fmt.Fprintf(&text, "# %s with seed %d. Nothing has run.\n", scenario.Name, seed)
	fmt.Fprintf(&text, "# It takes about %.0f s plus the time of your commands, and %s.\n", r.now.Seconds(), r.harm())
	if scenario.Load.UsesGRPC() {
		fmt.Fprintf(&text, "# %s. A real run first confirms these addresses.\n", target.DescribeGRPC(s.Spec.Target))
	}
	text.WriteString("# Roles are examples: here the first running node leads. Slow commands postpone later steps.\n")
	for i, step := range r.steps {
		if step.Skipped != "" {
			step.Text += ": skipped, because " + step.Skipped
		}
		fmt.Fprintf(&text, "\n# at %.1f s: %s\n%s", step.At.Seconds(), step.Text, strings.Join(r.commands[i+1], ""))
	}
	if last := r.commands[0]; len(last) > 0 {
		fmt.Fprintf(&text, "\n# at the end: undo the faults that are still in force\n%s", strings.Join(last, ""))
	}
	if _, err := fmt.Fprint(s.Stdout, text.String()); err != nil {
		return err
	}
	if err := s.Commands.FindPrograms(r.kinds); err != nil {
		fmt.Fprintf(s.Stderr, "muster: a real run would be refused: %v\n", err)
	}
	return nil
}

// rehearse plays a fitted scenario without running a command.
func (s Session) rehearse(ctx context.Context, scenario scenarios.Scenario, seed uint64) (*rehearsal, error) {
	scratch, err := os.MkdirTemp("", "muster-dry-run-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	r := &rehearsal{addresses: operated.Hosts(s.Spec.Target), commands: map[int][]string{}}
	r.injector = &runbook.Injector{File: s.Commands, Run: r.note, InOrder: true}
	resolved, err := scenarios.Resolve(scenario, seed)
	if err != nil {
		return nil, err
	}
	if _, err := execution.Drive(ctx, r, resolved, run.Folder(scratch)); err != nil {
		return nil, err
	}
	plan, err := run.Folder(scratch).ReadPlan()
	r.steps = plan.Injections
	return r, err
}

// harm says when the run will harm the cluster.
func (r *rehearsal) harm() string {
	if len(r.steps) == 0 {
		return "has no faults"
	}
	until := fmt.Sprintf("%.0f s", r.steps[len(r.steps)-1].At.Seconds())
	if len(r.commands[0]) > 0 {
		until = "the end"
	}
	return fmt.Sprintf("has faults from %.0f s to %s", r.steps[0].At.Seconds(), until)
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
	// steps is the plan as it was played.
	steps []run.Injection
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
