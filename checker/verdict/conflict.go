package verdict

import (
	"cmp"
	"slices"
)

// Conflict is a small set of operations that cannot all have happened.
type Conflict struct {
	// Operations are in the order of their invocation.
	Operations []ConflictingOperation `json:"operations"`
	// Omitted counts the operations of the set that Operations has no room for.
	Omitted int `json:"omitted,omitempty"`
}

// ConflictingOperation is an operation of a Conflict.
type ConflictingOperation struct {
	Client string `json:"client"`
	Node   string `json:"node,omitempty"`
	// Text is the call with its result, and When its time: "1.200–1.204 s".
	Text string `json:"text"`
	When string `json:"when"`
	// From and To give the order of all invocations and answers. They need not be times.
	From int64 `json:"from"`
	To   int64 `json:"to"`
	// Open is set if the outcome is unknown, so that the operation may take effect at any later time. To is then 0.
	Open bool `json:"open,omitempty"`
	// Culprit is set for the operation whose answer showed the violation.
	Culprit bool `json:"culprit,omitempty"`
}

// maxConflicting is the number of operations that fit on the screen of a phone.
const maxConflicting = 8

// NewConflict returns the conflict of some operations. Of too many, it keeps the culprit and the latest others.
func NewConflict(operations []ConflictingOperation) *Conflict {
	byInvocation := func(a, b ConflictingOperation) int { return cmp.Compare(a.From, b.From) }
	c := &Conflict{}
	for _, o := range slices.SortedStableFunc(slices.Values(operations), byInvocation) {
		if len(operations)-c.Omitted > maxConflicting && !o.Culprit {
			c.Omitted++
			continue
		}
		if o.Open {
			o.To = 0
		}
		c.Operations = append(c.Operations, o)
	}
	return c
}
