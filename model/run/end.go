package run

// EndKind says how a run ended.
type EndKind string

// The kinds of end.
const (
	// Completed means that the run lasted as planned.
	Completed EndKind = ""
	// Exited means that a program exited, and no fault explains it.
	Exited EndKind = "exited"
	// Canceled means that the user stopped the run.
	Canceled EndKind = "canceled"
	// InjectionFailed means that a fault of the plan could not be injected.
	InjectionFailed EndKind = "unplayable"
	// Aborted means that the stage or the host failed.
	Aborted EndKind = "aborted"
	// Unfinished means that the run is in progress, or that muster was killed.
	Unfinished EndKind = "unfinished"
)

// End says how a run ended. Run.Interrupted says the same in a sentence for people.
type End struct {
	Kind EndKind `json:"kind"`
	// Machine and Reason are set for Exited: where the program ran, and its exit status and last output.
	Machine string `json:"machine,omitempty"`
	Reason  string `json:"reason,omitempty"`
}
