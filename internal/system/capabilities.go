package system

// Capabilities says what muster can do with a system.
//
// To add one, give it a field here. Set it for the servers that have it in servers.go, and clear it for the placements
// that lack it in description.go. If it differs among registries, declare it in registries.Facts and copy it in
// [Registry]. A scenario that needs it is adapted or refused in package fit.
type Capabilities struct {
	// The server.

	// RunUnadapted is set if scenarios apply as they are written, because they were written for this contract.
	RunUnadapted bool
	// ShowKnownBehaviour is set if the catalog's expected violations, and the listed differences from Nacos, describe
	// this very program. Any other is free to do better.
	ShowKnownBehaviour bool
	// TakeNodeFlags is set if the nodes start with the command line of muster's node, and so have profiles.
	TakeNodeFlags bool
	// RefuseFlags is set if the nodes may lack some of these flags.
	RefuseFlags bool
	// Simulate is set if the server can be built for simulated machines.
	Simulate bool
	// Upgrade is set if there is a build to upgrade the nodes to.
	Upgrade bool
	// RestoreDefaults is set if muster changes the server's defaults, and can be asked not to.
	RestoreDefaults bool
	// ProbeInstances is set if the nodes connect to persistent instances, whatever their flags.
	ProbeInstances bool
	// PersistLazily is set if the nodes may apply writes late, and take snapshots or shorten their logs only when they
	// shut down. A search then also tries these occasions.
	PersistLazily bool
	// CompactHistory is set if clients can discard the history that watches resume from.
	CompactHistory bool

	// The clients.

	// SpeakNacos is set if the clients use Nacos's protocols. Otherwise they use the registry's own.
	SpeakNacos bool
	// StandInForProvider is set if a user's consumer understands the instances that muster's clients register.
	StandInForProvider bool
	// TuneEtcdClient is set if the clients follow model.EtcdClient.
	TuneEtcdClient bool

	// The placement.

	// Fork is set if runs are simulated: they can be forked and measured, and their machines can lose power.
	Fork bool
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
