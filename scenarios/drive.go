package scenarios

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
)

// tick is how often clocks are sampled and the play looks whether a program has ended.
const tick = 500 * time.Millisecond

// Drive plays a scenario on a stage and leaves a run folder. It returns what it wrote to run.json.
//
// The folder's growing files can be read at any time. If the context ends, a program dies that no fault struck, or the
// stage breaks, the run ends there: the folder is completed as far as it got, run.json says why under "interrupted",
// and Drive returns an error that says the same. The folder must be new, empty, or an earlier run's, which is then
// replaced.
func Drive(ctx context.Context, stage Stage, scenario Scenario, seed uint64, folder run.Folder) (run.Run, error) {
	play, err := Begin(ctx, stage, scenario, seed, folder)
	if err != nil {
		return run.Run{}, err
	}
	return play.End(ctx)
}

// newPlay makes a play without a recorder.
func newPlay(stage Stage, scenario Scenario, seed uint64, folder run.Folder) (*Play, error) {
	if err := scenario.Validate(); err != nil {
		return nil, err
	}
	scenario = scenario.Drawn(seed)
	details, err := scenario.JSON()
	if err != nil {
		return nil, err
	}
	p := &Play{stage: stage, scenario: scenario, seed: seed, folder: folder, began: time.Now(), known: folder}
	p.header = model.Header{
		Format: model.HistoryFormat, Scenario: scenario.Name, Seed: seed, Stage: stage.Name(),
		Profile: string(scenario.Profiles[0]),
	}
	for number := 1; number <= scenario.Cluster.Nodes; number++ {
		p.header.Nodes = append(p.header.Nodes, NodeName(number))
	}
	p.run = run.Run{
		Format: run.Format, Scenario: scenario.Name, Claim: scenario.Claim, Seed: seed, Stage: stage.Name(),
		Profile: p.header.Profile, Interrupted: "not over: it still runs, or was killed", Options: map[string]string{},
		Replay: ReplayCommand(stage.Name(), scenario, seed), Expect: map[string]string{}, Details: details,
	}
	if stage.Name() != StageSimulated {
		p.run.Began = time.Now()
	}
	if scenario.Load.Protocol != model.HTTP {
		p.run.Protocol = string(scenario.Load.Protocol)
	}
	for property, outcome := range scenario.Expect {
		p.run.Expect[string(property)] = string(outcome)
	}
	if defects := scenario.Cluster.Defects(); len(defects) > 0 {
		p.run.Options[run.OptionDefects] = strings.Join(defects, ", ")
	}
	p.plan = run.Plan{Format: run.Format, Strikes: []run.Strike{}}
	return p, nil
}

// Names of the stages.
const (
	StageSimulated = "simulated"
	StageLive      = "live"
)

// ReplayCommand returns the command that runs a run again.
func ReplayCommand(stage string, scenario Scenario, seed uint64) string {
	command := "simulate"
	if stage == StageLive {
		command = "live"
	}
	if scenario.Command != "" {
		command = scenario.Command
	}
	words := []string{"muster", command, cmp.Or(scenario.File, scenario.Name), "--seed", strconv.FormatUint(seed, 10)}
	if scenario.Command == "" {
		if listed, _ := Find(scenario.Name); listed.Load.Protocol != scenario.Load.Protocol {
			words = append(words, "--protocol", string(scenario.Load.Protocol))
		}
		if scenario.Profiles[0] == Nacos1 {
			words = append(words, "--profile", string(Nacos1))
		}
	}
	for _, defect := range scenario.Cluster.Defects() {
		words = append(words, "--defect", defect)
	}
	return run.CommandLine(words...)
}

// deployment returns what the stage is to start.
func (p *Play) deployment() Deployment {
	return Deployment{
		Scenario: p.scenario.Name, Profile: p.scenario.Profiles[0], Seed: p.seed, Cluster: p.scenario.Cluster,
		Load: p.scenario.Load, Faults: p.scenario.Plan.Kinds(), Lasts: p.scenario.Lasts, Folder: p.folder,
	}
}

func (p *Play) boot(ctx context.Context) error {
	machines, err := p.stage.Boot(ctx, p.deployment(), p.recorder)
	if err != nil {
		return fmt.Errorf("booting the %s stage: %w", p.stage.Name(), err)
	}
	p.run.Machines = machines
	p.recorder.machines(machines)
	return p.writeState()
}

// play goes through the plan, up to a time and what happens by itself then, or to what interrupts it.
func (p *Play) play(ctx context.Context, until time.Duration) error {
	for done := len(p.plan.Strikes); done < len(p.scenario.Plan); done++ {
		step := p.scenario.Plan[done]
		at := p.draw(done+1, step)
		if at >= until {
			break
		}
		if err := p.advance(ctx, at); err != nil {
			return err
		}
		if err := p.strike(ctx, done+1, step.Fault); err != nil {
			return err
		}
	}
	return p.advance(ctx, until)
}

// Names of options in run.json: what a strike came to, and when it was drawn to come.
func strikeOption(number int) string     { return fmt.Sprintf("strike-%d", number) }
func strikeTimeOption(number int) string { return fmt.Sprintf("strike-%d-at", number) }

// draw returns when a step strikes.
func (p *Play) draw(number int, step Step) time.Duration {
	at := step.drawn(seeding{p.seed, p.scenario.Name}, number)
	if step.Within > 0 {
		p.run.Options[strikeTimeOption(number)] = at.String()
	}
	return at
}

// drawn returns when a step, of that number from 1, strikes in a run.
func (s Step) drawn(from seeding, number int) time.Duration {
	if s.Within <= 0 {
		return s.At
	}
	random := from.stream(fmt.Sprintf("strike %d: time", number))
	return s.At + time.Duration(random.Int64N(int64(s.Within))).Truncate(time.Millisecond)
}

// advance lets the machines run until a time, looking around at every tick.
func (p *Play) advance(ctx context.Context, until time.Duration) error {
	for now := p.stage.Now(); now < until; now = p.stage.Now() {
		next := min(until, (now/tick+1)*tick, p.nextToggle())
		if next <= now { // a strike took so long that a cut is overdue
			next = min(until, now+time.Millisecond)
		}
		if err := p.stage.Advance(ctx, next); err != nil {
			return fmt.Errorf("at %v: %w", p.stage.Now(), err)
		}
		if p.stage.Now() <= now {
			return fmt.Errorf("at %v: the %s stage stands still", now, p.stage.Name())
		}
		if next%tick == 0 {
			p.recorder.sampled(p.stage.Clocks())
		}
		if err := p.toggle(ctx); err != nil {
			return fmt.Errorf("at %v: %w", p.stage.Now(), err)
		}
		if err := p.recorder.flush(); err != nil {
			return fmt.Errorf("at %v: run folder: %w", p.stage.Now(), err)
		}
		if err := p.died(); err != nil {
			return err
		}
	}
	return nil
}

// ErrDied is wrapped by the error of a run in which a program ended by itself.
var ErrDied = errors.New("no fault struck it")

// died returns an error if a program has ended that should not have: a node, whatever it printed, or a workload that
// failed.
func (p *Play) died() error {
	exits := p.recorder.ended()
	for ; p.seen < len(exits); p.seen++ {
		e := exits[p.seen]
		if e.orderly && p.isWorkload(e.machine) {
			continue
		}
		return fmt.Errorf("the program on %s ended at %v though %w: %s (what it said is in %s)",
			e.machine, e.t, ErrDied, e.reason, path.Join(run.LogsFolder, e.machine+".jsonl"))
	}
	return nil
}

func (p *Play) isWorkload(name string) bool {
	for _, machine := range p.run.Machines {
		if machine.Name == name {
			return machine.Role == roleWorkload
		}
	}
	return false
}

// ErrStrike is wrapped by the error of a run in which the stage failed to strike a fault.
var ErrStrike = errors.New("strike")

// strike resolves a fault's roles, has the stage strike it and records what became of it.
func (p *Play) strike(ctx context.Context, number int, fault Fault) error {
	strike, text, err := p.recorder.resolve(number, fault)
	record := run.Strike{At: p.stage.Now(), Kind: fault.Kind, Text: text, Machines: strike.Machines}
	switch {
	case err != nil:
		record.Text = describeUnresolved(fault)
		record.Skipped = err.Error()
	default:
		p.gather(strike.Undone)
		record.At, err = p.stage.Strike(ctx, strike)
		switch {
		case errors.Is(err, ErrUnsupported):
			record.At, record.Skipped = p.stage.Now(), err.Error()
		case err != nil:
			return fmt.Errorf("at %v: %w %d, %s: %w", p.stage.Now(), ErrStrike, number, text, err)
		default:
			p.recorder.struck(strike)
			p.undo(&record, strike)
			p.flap(record.At, strike)
			if !strike.Kind.Lasts() && !strike.Kind.Ends() {
				record.Until = record.At
			}
		}
	}
	p.run.Options[strikeOption(number)] = record.Text
	p.plan.Strikes = append(p.plan.Strikes, record)
	return p.writeState()
}

// undo closes the strikes that a strike undid.
func (p *Play) undo(record *run.Strike, strike Strike) {
	if !record.Ends() {
		return
	}
	var undone []string
	for _, number := range strike.Undone {
		earlier := &p.plan.Strikes[number-1]
		earlier.Until = record.At
		undone = append(undone, earlier.Text)
	}
	record.Bit, record.Evidence = true, "ended in part what others still suffer from"
	if len(undone) > 0 {
		record.Evidence = "ended: " + strings.Join(undone, "; ")
	}
}

// gather asks the stage what came of strikes.
func (p *Play) gather(numbers []int) {
	for _, number := range numbers {
		evidence := p.stage.Evidence(number)
		record := &p.plan.Strikes[number-1]
		record.Bit, record.Evidence = evidence.Bit, evidence.Text
	}
}

// writeState writes run.json and plan.json as they stand, so that a run that is killed can still be read.
func (p *Play) writeState() error {
	if err := p.folder.WriteJSON(run.PlanFile, p.plan); err != nil {
		return err
	}
	return p.folder.WriteJSON(run.RunFile, p.run)
}

// complete writes everything that is known only at the end.
func (p *Play) complete(ending Ending, wall time.Duration, interruption error) error {
	var open []int
	for i, record := range p.plan.Strikes {
		if record.Skipped == "" && !record.Ends() && (record.Until == 0 || !record.Kind.Lasts()) {
			open = append(open, i+1)
		}
	}
	p.gather(open)
	p.run.Lasted = p.stage.Now()
	p.run.Interrupted = ""
	switch {
	case errors.Is(interruption, context.Canceled):
		p.run.Interrupted = fmt.Sprintf("whoever ran it stopped it at %v", p.run.Lasted)
	case interruption != nil:
		p.run.Interrupted = interruption.Error()
	}
	if p.run.Fork == nil { // a fork takes everything from the run that it is of
		p.run.Replay = strings.TrimSpace(p.run.Replay + " " + run.CommandLine(ending.Flags...))
	}
	p.run.HistoryRecords = p.recorder.records()
	p.run.Clients = map[string][]string{}
	for _, m := range p.run.Machines {
		if m.Beside != "" {
			p.run.Clients[m.Name] = p.recorder.clientsOf(m.Name)
		}
	}
	p.run.Guests, p.run.Versions = ending.Guests, ending.Versions
	for name, value := range ending.Options {
		p.run.Options[name] = value
	}
	p.run.TraceHash, p.run.TraceRecords = ending.TraceHash, ending.TraceRecords
	p.run.Cost = run.Cost{Wall: wall, CPU: ending.CPU, Shared: ending.Shared}
	err := p.recorder.close()
	if interruption == nil {
		err = errors.Join(err, setHistoryEnd(p.folder, p.header, p.run.Lasted))
	}
	if err = errors.Join(err, p.writeState()); err != nil || interruption != nil {
		return err
	}
	if p.run.Checksums, err = p.folder.Checksums(); err != nil {
		return err
	}
	return p.folder.WriteJSON(run.RunFile, p.run)
}

// clearFolder makes room for a run: what an earlier run left goes away, and anything else is left alone.
func clearFolder(folder run.Folder) error {
	entries, err := os.ReadDir(string(folder))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return os.MkdirAll(string(folder), 0o777)
	case err != nil:
		return err
	case len(entries) == 0:
		return nil
	}
	// A run that was cut short before it could say who it was has left other files than run.json.
	strange := func(entry fs.DirEntry) bool { return !slices.Contains(runFiles, entry.Name()) }
	if _, err := os.Stat(folder.Path(run.RunFile)); err != nil && slices.ContainsFunc(entries, strange) {
		return fmt.Errorf("%s is neither empty nor an earlier run's (it has no %s): choose another or empty it",
			folder, run.RunFile)
	}
	return emptyFolder(folder)
}

// runFiles are all that a run leaves in its folder, run.json last.
var runFiles = []string{
	run.PlanFile, run.HistoryFile, run.TraceFile, run.FullTraceFile, run.OlderFullTraceFile, run.ClocksFile,
	run.VerdictsFile, run.FiguresFile, run.ReportFile, run.LogsFolder, run.PlotsFolder,
	run.CheckpointsFolder, run.RunFile,
}

// emptyFolder removes what a run left.
func emptyFolder(folder run.Folder) error {
	for _, name := range runFiles {
		if err := os.RemoveAll(folder.Path(name)); err != nil {
			return err
		}
	}
	return nil
}
