package scenarios

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/checker"
	"muster/model"
	"muster/model/run"
)

// tick is how often a play samples clocks and checks for programs that exited.
const tick = 500 * time.Millisecond

// Drive runs a scenario on a stage and writes a run folder. It returns what it wrote to run.json.
//
// The folder must be new, empty or an earlier run's, which is replaced. It can be read during the run.
//
// The run ends early if ctx ends, a program exits unexpectedly or the stage fails. Drive then completes the folder as
// far as it got, records the reason under "interrupted" in run.json, and returns it as an error.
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
		Profile: p.header.Profile, Options: map[string]string{},
		Interrupted: "unfinished: the run is in progress or was killed", End: run.End{Kind: run.Unfinished},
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
	if scenario.Tolerances != nil {
		checker.RecordTolerances(&p.run, scenario.Tolerances)
	}
	p.plan = run.Plan{Format: run.Format, Strikes: []run.Injection{}}
	return p, nil
}

// Names of the stages.
const (
	StageSimulated = "simulated"
	StageLive      = "live"
)

// ReplayCommand returns the command line that repeats a run.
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
	if err != nil { // a stage that waits for its nodes fails if one of them exits
		return cmp.Or(p.died(), fmt.Errorf("booting the %s stage: %w", p.stage.Name(), err))
	}
	p.run.Machines = machines
	p.recorder.machines(machines)
	return p.writeState()
}

// play advances to until and injects the faults due before it.
func (p *Play) play(ctx context.Context, until time.Duration) error {
	for done := len(p.plan.Strikes); done < len(p.scenario.Plan); done++ {
		step := p.scenario.Plan[done]
		at := p.draw(done+1, step) + p.postponed()
		if at >= until {
			break
		}
		if err := p.advance(ctx, at); err != nil {
			return err
		}
		if err := p.inject(ctx, done+1, step.Fault); err != nil {
			return err
		}
		if err := p.writeState(); err != nil {
			return err
		}
	}
	return p.advance(ctx, until)
}

// Option names in run.json for a fault's description and its drawn time.
func faultOption(number int) string     { return fmt.Sprintf("strike-%d", number) }
func faultTimeOption(number int) string { return fmt.Sprintf("strike-%d-at", number) }

// draw returns when a step is injected, and records the time if it is random.
func (p *Play) draw(number int, step Step) time.Duration {
	at := step.drawn(seeding{p.seed, p.scenario.Name}, number)
	if step.Within > 0 {
		p.run.Options[faultTimeOption(number)] = at.String()
	}
	return at
}

// drawn returns when the step is injected. number is its position in the plan, from 1.
func (s Step) drawn(from seeding, number int) time.Duration {
	if s.Within <= 0 {
		return s.At
	}
	random := from.stream(fmt.Sprintf("strike %d: time", number))
	return s.At + time.Duration(random.Int64N(int64(s.Within))).Truncate(time.Millisecond)
}

// advance runs the machines until a time, tick by tick.
func (p *Play) advance(ctx context.Context, until time.Duration) error {
	p.reportProgress(ctx) // the first tick of a large cluster takes long
	for now := p.stage.Now(); now < until; now = p.stage.Now() {
		next := min(until, (now/tick+1)*tick, p.nextToggle())
		if next <= now { // a toggle is overdue after a slow injection
			next = min(until, now+time.Millisecond)
		}
		if err := p.stage.Advance(ctx, next); err != nil {
			return fmt.Errorf("at %v: %w", p.stage.Now(), err)
		}
		if p.stage.Now() <= now {
			return fmt.Errorf("at %v: time does not advance on the %s stage", now, p.stage.Name())
		}
		p.reportProgress(ctx)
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

// ErrDied is wrapped by the error of a run in which a program exited unexpectedly.
var ErrDied = errors.New("no fault explains it")

// died returns an error if a node exited unexpectedly or a workload failed.
func (p *Play) died() error {
	exits := p.recorder.ended()
	for ; p.seen < len(exits); p.seen++ {
		e := exits[p.seen]
		if e.orderly && p.isWorkload(e.machine) {
			continue
		}
		return exitError{e}
	}
	return nil
}

// exitError is the unexpected exit of a program.
type exitError struct{ exit }

func (e exitError) Error() string {
	return fmt.Sprintf("%s%v, and %v: %s (see %s)",
		run.ProgramEnded(e.machine), e.t, ErrDied, e.reason, path.Join(run.LogsFolder, e.machine+".jsonl"))
}

func (exitError) Unwrap() error { return ErrDied }

func (p *Play) isWorkload(name string) bool {
	return slices.ContainsFunc(p.run.Machines, func(m run.Machine) bool {
		return m.Name == name && m.Role == roleWorkload
	})
}

// ErrInjection is wrapped by the error of a run in which the stage failed to inject a fault.
var ErrInjection = errors.New("injecting fault")

// inject resolves a fault's roles, injects it and records the result.
func (p *Play) inject(ctx context.Context, number int, fault Fault) error {
	injection, text, err := p.recorder.resolve(number, fault)
	record := run.Injection{At: p.stage.Now(), Kind: fault.Kind, Text: text, Machines: injection.Machines}
	switch {
	case err != nil:
		record.Text = describeUnresolved(fault)
		record.Skipped, record.SkipCause = err.Error(), run.SkipNoTarget
	default:
		p.gather(injection.Undone, true)
		if p.stage.Name() != StageSimulated {
			record.Began = record.At
		}
		record.At, err = p.stage.Strike(ctx, injection)
		switch {
		case errors.Is(err, ErrUnsupported):
			record.At, record.Skipped, record.SkipCause = p.stage.Now(), err.Error(), run.SkipUnsupported
		case errors.Is(err, ErrNoBackup):
			record.At, record.Skipped, record.SkipCause = p.stage.Now(), err.Error(), run.SkipNoTarget
		case err != nil:
			return fmt.Errorf("at %v: %w %d, %s: %w", p.stage.Now(), ErrInjection, number, text, err)
		default:
			record.Sides, record.Links, record.Drift = injection.Sides, linksOf(injection.Ways), injection.Drift
			record.Delay, record.Share, record.Period = injection.Delay, injection.Share, injection.Period
			p.recorder.injected(injection)
			p.undo(&record, injection)
			p.flap(record.At, injection)
			if !injection.Kind.Lasts() && !injection.Kind.Ends() {
				record.Until = record.At
			}
		}
	}
	p.run.Options[faultOption(number)] = record.Text
	p.plan.Strikes = append(p.plan.Strikes, record)
	return nil
}

// undo records the end of the faults that injection undid.
func (p *Play) undo(record *run.Injection, injection Injection) {
	if !record.Ends() {
		return
	}
	var undone []string
	for _, number := range injection.Undone {
		earlier := &p.plan.Strikes[number-1]
		earlier.Until = max(earlier.Until, record.At)
		undone = append(undone, earlier.Text)
	}
	record.Bit, record.Evidence = true, "ended the fault on some machines; it continues on others"
	if len(undone) > 0 {
		record.Evidence = "ended: " + strings.Join(undone, "; ")
	}
}

// gather records the stage's evidence for the numbered faults. undone says whether they are about to be undone.
func (p *Play) gather(numbers []int, undone bool) {
	for _, number := range numbers {
		evidence := p.stage.Evidence(number)
		record := &p.plan.Strikes[number-1]
		record.Bit, record.Evidence = evidence.Bit, evidence.Text
		if undone || !record.Kind.Lasts() {
			record.Until = max(record.Until, evidence.Until)
		}
	}
}

// writeState writes run.json and plan.json as they stand, so that a run that is killed can still be read.
func (p *Play) writeState() error {
	plan := struct {
		run.Plan
		checker.DataLoss
	}{p.wholePlan(), p.recorder.dataLoss()}
	if err := p.folder.WriteJSON(run.PlanFile, plan); err != nil {
		return err
	}
	return p.folder.WriteJSON(run.RunFile, p.run)
}

// gatherOpen records the evidence of the faults that have not been undone.
func (p *Play) gatherOpen() {
	var open []int
	for i, record := range p.plan.Strikes {
		if record.Skipped == "" && !record.Ends() && (record.Until == 0 || !record.Kind.Lasts()) {
			open = append(open, i+1)
		}
	}
	p.gather(open, false)
}

// complete writes everything that is known only at the end.
func (p *Play) complete(ending Ending, wall time.Duration, interruption error) error {
	p.gatherOpen()
	p.run.Lasted, p.plan.Exits = p.stage.Now(), p.recorder.excused()
	for i := range p.plan.Strikes { // a delay may outlast the run
		p.plan.Strikes[i].Until = min(p.plan.Strikes[i].Until, p.run.Lasted)
	}
	p.run.End, p.run.Interrupted = endOf(interruption, p.run.Lasted)
	if p.run.Fork == nil { // a fork inherits its parent's flags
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
	maps.Copy(p.run.Options, ending.Options)
	if p.scenario.Tolerances == nil { // only now has the stage named the system
		tolerances := checker.SystemTolerances(p.run)
		if len(p.recorder.dataLoss().Exits) > 0 { // every system has it, but few runs need it
			tolerances = append(tolerances, checker.ExitAfterDataLoss)
		}
		checker.RecordTolerances(&p.run, tolerances)
	}
	p.run.TraceHash, p.run.TraceRecords = ending.TraceHash, ending.TraceRecords
	p.run.Cost = run.Cost{Wall: wall, CPU: ending.CPU, Shared: ending.Shared}
	p.run.Host = ending.Host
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

// endOf returns how a run ended that was interrupted at a time, as a value and as a sentence.
func endOf(interruption error, at time.Duration) (run.End, string) {
	switch e, exited := errors.AsType[exitError](interruption); {
	case interruption == nil:
		return run.End{}, ""
	case errors.Is(interruption, context.Canceled):
		return run.End{Kind: run.Canceled}, fmt.Sprintf("canceled at %v", at)
	case exited:
		return run.End{Kind: run.Exited, Machine: e.machine, Reason: e.reason}, interruption.Error()
	case errors.Is(interruption, ErrInjection):
		return run.End{Kind: run.Unplayable}, interruption.Error()
	}
	return run.End{Kind: run.Aborted}, interruption.Error()
}
