package run

import (
	"fmt"
	"time"
)

// AssertionsFile holds the assertions that programs made with the Antithesis SDK. A run without any has no such file.
const AssertionsFile = "assertions.jsonl"

// Assertion is the first true or the first false condition of an assertion since its program started.
type Assertion struct {
	// T is true time since the run began.
	T       time.Duration `json:"t"`
	Machine string        `json:"machine"`
	// Kind is Always, AlwaysOrUnreachable, Unreachable, Sometimes or Reachable. It is Guidance for a comparison that
	// has a smaller Margin than before.
	Kind string `json:"kind"`
	// Message identifies the assertion.
	Message   string `json:"message"`
	Condition bool   `json:"condition"`
	// Failed is set if the assertion shows a bug. A Sometimes with a false condition does not.
	Failed bool   `json:"failed,omitempty"`
	File   string `json:"file"`
	Line   int    `json:"line"`
	// Details is the JSON object that the program attached, as text.
	Details string `json:"details,omitempty"`
	// Margin is how far a comparison is from failing an Always, or from meeting a Sometimes.
	Margin float64 `json:"margin,omitempty"`
}

// Name returns the kind and the message: `Always "the balance is positive"`.
func (a Assertion) Name() string { return fmt.Sprintf("%s %q", a.Kind, a.Message) }

// Assertions reads assertions.jsonl, which is in the order of time.
func (f Folder) Assertions() ([]Assertion, error) {
	return readLines[Assertion](f.Path(AssertionsFile))
}
