package run

// Weaknesses are the tolerances that the design of a system needs, by their names in package checker. A run records
// those that apply to it, unless its scenario has a list of its own.
type Weaknesses struct {
	// Always apply to every run.
	Always []string
	// HTTP and GRPC apply if clients use that protocol.
	HTTP, GRPC []string
	// Nacos1 apply under the profile nacos1, and to a release 1.x of Nacos.
	Nacos1 []string
}
