package run

import "slices"

// Effects is a set of things that a fault does. Stages inject effects, and checkers, reports and searches ask about
// them. Code names a kind only for what its effects do not say: the shape of a cut, which operation it is, or whether a
// search draws it.
type Effects uint64

// The effects. A parameter of the fault says how large each is.
const (
	// These act on the directed links of a fault.

	BlocksPackets Effects = 1 << iota
	HoldsPackets
	LosesPackets
	DelaysPackets
	DelaysSomePackets
	LimitsBandwidth
	DuplicatesDatagrams
	ReordersDatagrams
	ResetsConnections

	// These act on what a target sends, or on the whole network.

	IgnoresQueries
	FailsQueries
	FreezesRecords
	FailsSends
	LosesAnswers
	HoldsMessages
	HealsNetwork

	// These act on the clock of each target.

	SetsClock
	MovesClock
	DriftsClock
	FreezesClock
	StrobesClock
	ResetsClock

	// These act on its process.

	CutsPower
	Kills
	Terminates
	Pauses
	StopsAnswering // for an unknown cause
	SlowsCPU
	Resumes
	Boots
	ChangesAddress
	ChangesBuild
	Preempts
	DelaysGoroutine
	StopsPreempting
	EnablesDefect
	DisablesDefects

	// These act on its disk.

	IgnoresSyncs
	SlowsSyncs
	FailsWrites
	FillsDisk
	FlipsBits
	RepairsDisk
	CopiesData
	ErasesData
	RestoresData

	// These act on the cluster.

	ListsNodes
	UnlistsNodes
	StartsSpares
	RetiresNodes
	FalsifiesMembers
	CorrectsMembers
	Operates

	// These say when the other effects of a set take place.

	DuringWrite
	AtCall    // at the next matching system call; with AffectsMessages, also at later ones
	AfterCall // with AtCall: once that call has taken effect
)

// Groups of effects, for [Kind.Has] and [Kind.HasOnly].
const (
	SeversLinks      = BlocksPackets | HoldsPackets
	SlowsLinks       = DelaysPackets | DelaysSomePackets | LimitsBandwidth
	AffectsDatagrams = DuplicatesDatagrams | ReordersDatagrams // TCP hides both
	DegradesLinks    = LosesPackets | SlowsLinks | AffectsDatagrams
	AffectsLinks     = SeversLinks | DegradesLinks | ResetsConnections
	AffectsMessages  = LosesAnswers | HoldsMessages
	AffectsQueries   = IgnoresQueries | FailsQueries | FreezesRecords
	ReplacesData     = ErasesData | RestoresData
	ChangesMembers   = ListsNodes | UnlistsNodes | StartsSpares | RetiresNodes
)

// Effects returns what the kind does. An unknown kind does nothing.
func (k Kind) Effects() Effects { return k.entry().Effects }

// Has reports whether the kind has any of some effects.
func (k Kind) Has(effects Effects) bool { return k.Effects()&effects != 0 }

// HasOnly reports whether the kind has any of some effects, and no others.
func (k Kind) HasOnly(effects Effects) bool { return k.Has(effects) && !k.Has(^effects) }

// AnyHas reports whether one of some kinds has any of some effects.
func AnyHas(kinds []Kind, effects Effects) bool {
	return slices.ContainsFunc(kinds, func(k Kind) bool { return k.Has(effects) })
}

// Cuts reports whether the kind blocks all packets on some links. Such a fault can flap, and can reject packets instead
// of dropping them.
func (k Kind) Cuts() bool { return k.Has(BlocksPackets) }

// IsOneWay reports whether the kind affects only the packets from its first side to its second.
func (k Kind) IsOneWay() bool {
	return k.Fault().Names == NamesDirection && k.Has(SeversLinks|DegradesLinks)
}

// NeedsBoot reports whether the kind may end a machine's program.
func (k Kind) NeedsBoot() bool { return k.Has(CutsPower | Kills | Terminates | StopsAnswering) }

// Stops reports whether a machine does not run while the kind is in force.
func (k Kind) Stops() bool { return k.NeedsBoot() || k.Has(Pauses) }

// MayCauseExit reports whether the kind is a fault of a disk under which a node may legitimately exit. If it also
// stays, the node may do so at any later time.
func (k Kind) MayCauseExit() bool { return k.Has(FailsWrites | FillsDisk | FlipsBits | ReplacesData) }

// Stays reports whether the kind has a permanent effect.
func (k Kind) Stays() bool { return k.Has(FlipsBits | ReplacesData | ChangesMembers) }

// Harmless reports whether the kind is no fault: it prepares one, or is a routine operation. It excuses nothing.
func (k Kind) Harmless() bool { return k.HasOnly(CopiesData | Operates) }

// OnlyLists reports whether the kind edits the member list without starting or stopping a node.
func (k Kind) OnlyLists() bool { return k.HasOnly(ListsNodes | UnlistsNodes) }
