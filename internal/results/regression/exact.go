package regression

import "muster/internal/base/difference"

// Exact is the result of comparing what clients saw, answer by answer. A case is a scenario with one seed.
type Exact struct {
	// Identical counts the cases in which no client saw a difference. Unequal counts those in which one did, if only
	// in the times of its answers or by chance.
	Identical, Unequal int
	// Requests counts the generated requests that both builds answered.
	Requests int
	// Differences has one element for each kind that is not chance, the clearest first.
	Differences []Difference
	// Forbidden is set if a difference fails the comparison.
	Forbidden bool
	// Reached counts the changed lines that ran, of all Lines whose execution can be measured.
	Reached, Lines int
}

// Difference is the smallest example of a kind of difference.
type Difference struct {
	difference.Difference
	// Cases counts the cases that first differ in this way. It is 0 for generated requests.
	Cases int
	// Repeat is a command that shows it again, or "".
	Repeat string
}

// Same reports whether some cases were compared, and no client saw a difference.
func (e Exact) Same() bool { return e.Identical > 0 && e.Unequal+len(e.Differences) == 0 }

// Fails reports whether there is a difference although that is forbidden.
func (e Exact) Fails() bool { return e.Forbidden && len(e.Differences) > 0 }
