package execution

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// ErrUnsupported is wrapped by a stage's error for a fault that it cannot inject. The execution records the fault as
// skipped and continues.
var ErrUnsupported = errors.New("this stage cannot inject it")

// Stage is where a scenario runs. An execution calls Boot, then Advance, Inject, Toggle, Evidence and Clocks as needed,
// then Finish. The stage's creator calls Close. All calls come from one goroutine.
//
// A stage reports every line of output and every program exit to the Recorder. It stamps them with true time: virtual
// time, or the time since Boot began.
type Stage interface {
	// Name returns StageSimulated or StageLive.
	Name() string
	// Boot starts the nodes and the workload, all at true time zero, and returns the machines.
	Boot(ctx context.Context, deployment Deployment, recorder *Recorder) ([]run.Machine, error)
	// Advance runs the machines until a true time. It returns an error if ctx ends or the stage itself fails. A
	// program's exit is not an error; it goes to the Recorder.
	Advance(ctx context.Context, until time.Duration) error
	// Now returns the true time.
	Now() time.Duration
	// Inject injects a fault and returns the true time at which it did. The error wraps ErrUnsupported if the stage
	// cannot inject it.
	Inject(ctx context.Context, injection Injection) (at time.Duration, err error)
	// Toggle switches an intermittent cut (Parameters.Period) on or off.
	Toggle(ctx context.Context, number int, active bool) error
	// Evidence reports a fault's effect so far. The execution asks once per fault: just before it is undone, or at the
	// end of the run.
	Evidence(number int) Evidence
	// Clocks returns the current error of each machine's wall clock, or nil if that is unknown.
	Clocks() []run.ClockSample
	// Finish ends the run and returns its final details. It is also called after a failure, even of Boot.
	Finish(ctx context.Context) (Ending, error)
	// Close releases what the stage holds: machines, processes, files. It may be called at any time, and twice.
	Close() error
}

// Forker is a stage that can be copied.
type Forker interface {
	Stage
	// Fork returns a copy of the stage. With the same seed it continues identically; with another it diverges. The copy
	// reports to recorder and writes its files, including their content so far, to folder.
	Fork(seed uint64, folder run.Folder, recorder *Recorder) (Stage, error)
}

// Keeper is a stage that supports checkpoints.
type Keeper interface {
	Stage
	// Keep writes the stage's state.
	Keep(w io.Writer) error
	// Restore replaces Boot. It fails unless the same programs and the same build wrote the state.
	Restore(r io.Reader, deployment Deployment, recorder *Recorder) error
}

// Delayer is a stage on which faults may take longer than planned, for example because nodes start slowly.
type Delayer interface {
	Stage
	// Delay returns how much to extend the run.
	Delay() time.Duration
}

// examiner is a stage that can look into its nodes at the end of a run.
type examiner interface {
	// Examine returns the goroutines that are blocked for good, if blockage is set. If drained is not nil, it then
	// removes the clients, and samples the nodes until drained returns true or all timeouts are over. None of this is
	// recorded, and the run cannot continue.
	Examine(
		ctx context.Context, deployment Deployment, blockage bool, drained func(*run.Drain) bool,
	) (*run.Blockage, *run.Drain, error)
}

// Injection is one injection of a fault: the fault with its roles resolved to machines.
type Injection struct {
	// Number counts the faults of a run from 1. It identifies them in Evidence and Toggle.
	Number int
	Kind   run.Kind
	// Machines are the targets, including the machines of all sides.
	Machines []string
	// Sides are the groups that are separated. Machines on no side reach everyone. An isolation has a side for each
	// target, and a last one for all other nodes.
	Sides [][]string
	// Links are the directed links that a network fault affects.
	Links []Link `json:"Ways"`
	// Everywhere is true if Links holds all links.
	Everywhere bool
	// Undone holds the numbers of the faults that this one undoes.
	Undone []int
	// ID and Undoes are those of the Fault.
	ID     string `json:",omitempty"`
	Undoes string `json:",omitempty"`
	// Kept holds the faults in force that this kind would undo, but that must stay because of Undoes, oldest first. A
	// heal has none: it ends those in Undone, and no others.
	Kept []Injection `json:",omitempty"`
	// At is the true time at which a fault in Kept was injected.
	At time.Duration `json:",omitempty"`
	// Held holds the machines that are not among Machines, because another fault keeps them as they are.
	Held []string `json:",omitempty"`
	// Down holds the targets that an earlier fault has stopped or paused.
	Down []string
	// Operations has an element for each target of a routine operation. The stage passes them on; see OperationsFile.
	Operations []run.Operation `json:",omitempty"`
	// Exited is set only in the execution's record of a node that has exited under a disk fault. It is the time of the
	// exit.
	Exited time.Duration
	scenarios.Parameters
}

// KeptOn returns the faults in Kept that a machine has. The caller must not change the result.
func (s Injection) KeptOn(machine string) []Injection {
	isElsewhere := func(kept Injection) bool { return !slices.Contains(kept.Machines, machine) }
	if !slices.ContainsFunc(s.Kept, isElsewhere) {
		return s.Kept
	}
	return slices.DeleteFunc(slices.Clone(s.Kept), isElsewhere)
}

// Remaining returns what this step leaves of the faults in force, in their order. It reuses inForce.
func (s Injection) Remaining(inForce []Injection) []Injection {
	if !s.Kind.Ends() {
		return inForce
	}
	targets := slices.Concat(s.Machines, s.Held)
	kept := inForce[:0]
	for i := range inForce {
		fault := &inForce[i]
		isExit := fault.Number == 0 && fault.Kind.HasOnly(run.Kills)
		switch {
		case s.reverts(fault):
			fault.Machines = without(fault.Machines, targets)
		case s.Kind.Has(run.Boots) && (isExit || fault.Kind.Has(run.Pauses) && s.Number != ownStep):
			fault.Machines = without(fault.Machines, s.Machines)
		}
		areAllBack := isExit && len(fault.Machines) == 0
		isOver := slices.Contains(s.Undone, fault.Number) || areAllBack
		if !isOver {
			kept = append(kept, *fault)
		}
	}
	return kept
}

// Change returns the nodes that a membership change adds and removes. Both are nil for other kinds.
func (s Injection) Change() (comes, goes []string) {
	switch lists, unlists := s.Kind.Has(run.ListsNodes), s.Kind.Has(run.UnlistsNodes); {
	case lists && unlists:
		return s.Sides[1], s.Sides[0]
	case lists:
		return s.Machines, nil
	case unlists:
		return nil, s.Machines
	}
	return nil, nil
}

// Link is a directed link between two machines.
type Link struct{ From, To string }

// Evidence records whether a fault had an effect. HadEffect is true if it did.
type Evidence struct {
	HadEffect bool
	// Text describes the effect: "312 packets dropped".
	Text string
	// Until is the true time at which the effect ends, if it can outlast the fault. Otherwise it is 0.
	Until time.Duration
	// Links are those that it has affected, if only the stage can tell.
	Links []Link
	// Losses and AllLosses become those fields of run.Injection.
	Losses, AllLosses string
}

// Ending is what a stage knows only when a run has ended. All of it goes into run.json.
type Ending struct {
	// Guests are the programs that ran.
	Guests []run.Guest
	// Versions holds the versions of tools: "go", "wazero", ….
	Versions map[string]string
	// Options are the settings that the stage drew from the seed or was given.
	Options map[string]string
	// Flags are the replay command's arguments beyond scenario, seed and defects, such as "--node", "./registry".
	Flags []string
	// Weaknesses are what the system under test declares. If they are nil, run.Run.PresumedTolerances apply.
	Weaknesses *run.Weaknesses
	// Traits are those of the system, without those of the profile. If they are nil, the run records none.
	Traits *run.Traits
	// TraceHash and TraceRecords identify the trace of a simulated run.
	TraceHash    string
	TraceRecords uint64
	// CPU is the processor time that the run used, or 0 if the stage cannot measure it.
	CPU time.Duration
	// Shared is the part of CPU that several runs share.
	Shared time.Duration
	// Host is how busy the host was during a live run; nil if that is unknown.
	Host *run.HostLoad
}

// ErrNoBackup is wrapped by a stage's error for a RestoreDisk of a machine without a backup. The execution records the
// fault as skipped and continues.
var ErrNoBackup = errors.New("no earlier " + string(run.KindBackUpDisk) + " names the machine")

// This file has what both stages need to inject the effects of a fault.

// Refusal returns the error of a stage that does not implement the effects of a kind.
func Refusal(kind run.Kind) error {
	return fmt.Errorf("%w: it does not implement the effects of %q", ErrUnsupported, kind)
}

// Having returns the faults that have any of some effects.
func Having(faults []Injection, effects run.Effects) (having []Injection) {
	for i := range faults {
		if faults[i].Kind.Has(effects) {
			having = append(having, faults[i])
		}
	}
	return having
}

// Members returns a list of the members' addresses as it is after a membership change.
func (s Injection) Members(members []string, addressOf func(node string) string) []string {
	comes, goes := s.Change()
	for _, node := range goes {
		members = without(members, []string{addressOf(node)})
	}
	for _, node := range comes {
		members = append(slices.Clip(members), addressOf(node))
	}
	return members
}

// FailpointsFile returns the content of the file from which a node enables the defects of some faults.
func FailpointsFile(faults ...Injection) (text string) {
	for _, fault := range faults {
		text += fault.Failpoint + "=" + fault.Term + "\n"
	}
	return text
}

// reverts reports whether one injection undoes an earlier one, on the machines that both have.
func (s *Injection) reverts(earlier *Injection) bool {
	return scenarios.Reverts(s.Kind, s.Undoes, earlier.Kind, earlier.ID)
}
