package history

import (
	"regexp"
	"slices"
	"time"

	"muster/model/run"
)

// DataLoss is the part of plan.json about exits that only a tolerance can excuse. They do not end the run.
type DataLoss struct {
	// Exits lists every exit of a node whose disk was wiped or restored, or lost synced data, while it had no other
	// fault.
	Exits []Exit `json:"exits_after_data_loss,omitempty"`
	// AfterRepair lists the exits up to Bounds.Sync after the repair of a disk whose fault had taken effect.
	AfterRepair []Exit `json:"exits_after_repair,omitempty"`
	// DuringFault lists the exits of nodes whose disk was failing, was full or had bit rot.
	DuringFault []Exit `json:"exits_during_disk_fault,omitempty"`
}

// All returns the exits of all three lists.
func (d DataLoss) All() []Exit { return slices.Concat(d.Exits, d.AfterRepair, d.DuringFault) }

// Exit is the end of a node's program, with a reason like that of run.End.
type Exit struct {
	run.Exit
	Reason string `json:"reason"`
	// WatchedCalls is set if muster saw the results of the program's calls, as a simulation does. FailedCallAt is then
	// when a fault last failed one of them, or 0.
	WatchedCalls bool          `json:"watched_calls,omitempty"`
	FailedCallAt time.Duration `json:"failed_call_at_ns,omitempty"`
}

// ExitOf returns an exit of a program whose calls muster did not see.
func ExitOf(machine string, at time.Duration, reason string) Exit {
	return Exit{Exit: run.Exit{At: at, Machine: machine}, Reason: reason}
}

// ExitWords is a pattern for all that the methods of Exit read in a reason.
const ExitWords = `exit status \d+|signal: (terminated)?|panic: (runtime error: )?|fatal error: `

// crashed matches the reasons that the stages give for an end that a program did not choose: a panic or a fatal error
// of Go's runtime, a signal, or a status from 129 to 159. Shells report signals in that range, and simulated machines
// report a trap (134) and an endless loop (152).
var crashed = regexp.MustCompile(`^(exit status 2, (panic|fatal error): |signal: |exit status 1(29|[345]\d)\b)`)

// Crashed reports whether the program ended without choosing to, as by a panic or a signal.
func (e Exit) Crashed() bool { return crashed.MatchString(e.Reason) }

// terminated matches the end of a program that does not handle SIGTERM.
var terminated = regexp.MustCompile(`^(signal: terminated|exit status 143)\b`)

// Complies reports whether this is a correct way to end for a program that was asked to.
func (e Exit) Complies() bool { return !e.Crashed() || terminated.MatchString(e.Reason) }

// runtimeError matches the crashes that no program means as its answer to an error, unlike a panic with that error.
var runtimeError = regexp.MustCompile(`^exit status 2, (panic: runtime error|fatal error): `)

// RuntimeError reports whether Go's runtime has ended the program, as for a nil pointer.
func (e Exit) RuntimeError() bool { return runtimeError.MatchString(e.Reason) }
