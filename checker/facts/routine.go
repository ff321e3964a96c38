package facts

import "muster/model"

// Routine is a routine operation: an update of an instance or of a service's settings, which a step of the plan or a
// script has made.
type Routine struct {
	*model.Operation
	// Request is what a script has sent, with its body. It is empty for a step of the plan.
	Request string
}
