package system

// Capabilities says what muster can do with a system.
//
// A new fact about systems belongs to one of three structures:
//
//	Capabilities  what muster can do with the system; it decides whether and how a scenario runs
//	Design        what the system guarantees; it decides which properties are judged (contract.go)
//	run.Traits    how the checkers must read its histories; runs record them (traits.go)
//
// A driver declares the first in registries.Facts, the second in registries.Promises, and the third in Facts.Traits.
//
// To add a capability or a part of the design:
//
//  1. Give it a field in the driver's structure. Give a capability one here too, and copy it in [Registry].
//  2. Set it in [OwnNode] (servers.go) if muster's node has it. Clear it in description.go for the placements that
//     lack it.
//  3. For system files, add a key to source/systemfile/file.go and copy it in driver.go. Both steps of a promise are
//     in promises.go. Describe the key in docs/reference/system-files.md.
//  4. Refuse the scenarios that need it in fit/applicable.go, or remove what needs it in fit/contract.go.
//  5. If that clears a field of the scenario, add the field to lostFields in fit/omitted.go, and give it a reason
//     there. Otherwise the user does not learn of it.
//  6. If only some drawn cases need a part of the design, offer it in declares, in internal/search/explore/space.go.
type Capabilities struct {
	// The server.

	// Simulate is set if the server can be built for simulated machines.
	Simulate bool
	// Upgrade is set if there is a build to upgrade the nodes to.
	Upgrade bool
	// RestoreDefaults is set if muster changes the server's defaults, and can be asked not to.
	RestoreDefaults bool
	// ProbeInstances is set if the nodes connect to persistent instances, whatever their flags.
	ProbeInstances bool
	// ServeAsOwnNode is set if the nodes are known to probe and to grant any lease, so that a scenario may rely on it.
	ServeAsOwnNode bool
	// CompactHistory is set if clients can discard the history that watches resume from.
	CompactHistory bool

	// The clients.

	// SpeakNacos is set if the clients use Nacos's protocols. Otherwise they use the registry's own.
	SpeakNacos bool
	// StandInForProvider is set if a user's consumer understands the instances that muster's clients register.
	StandInForProvider bool

	// The placement.

	// RunExecutables is set if applications need not be Go packages.
	RunExecutables bool
	// StartNodes is set if muster starts the nodes, and so chooses their number and settings, and sees their logs.
	StartNodes bool
	// AwaitNodes is set if a run begins only when all nodes serve.
	AwaitNodes bool
	// InjectFaults is set if scenarios may have faults.
	InjectFaults bool
	// ReadLinearizably is cleared if the nodes of a target with Nacos's API have not shown that they offer such reads.
	ReadLinearizably bool
}
