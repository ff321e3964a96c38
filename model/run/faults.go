package run

// Fault describes a kind of fault, independent of scenario and stage. A new kind needs a row here and a function in
// each stage (scenarios/simulated, scenarios/live).
type Fault struct {
	Kind   Kind
	Family Family
	// Does is the description for the manual.
	Does string
	// Words is the template of a strike's text. Package scenarios fills in the braces.
	Words string
	// Names is the form of its targets. Empty means NamesMachines.
	Names Naming
	// Measures are its parameters.
	Measures []Measure
	// UndoneBy are the kinds that undo it, the usual one first.
	UndoneBy []Kind
	// Needs are what machines must be booted with.
	Needs []Need
	// Nodes is the minimum cluster size, if there is one.
	Nodes int
	// Cuts: it blocks all packets on some links.
	Cuts bool
	// Stops: a machine does not run while it is in force.
	Stops bool
	// Fells: a node may legitimately exit under this disk fault.
	Fells bool
	// Stays: its effect is permanent.
	Stays bool
}

var (
	byHeal       = []Kind{KindHeal}
	byClockReset = []Kind{KindClockReset}
	byBoot       = []Kind{KindRestart, KindMove, KindUpgrade}
	byResume     = []Kind{KindResume}
	byRepair     = []Kind{KindDiskRepair}
)

var faults = []Fault{
	{
		Kind: KindIsolate, Family: NetworkFamily,
		Does: "Cuts each machine off from all other nodes, both ways. " +
			"Two that are isolated do not reach each other. Clients reach all of them.",
		Words:    "isolate {machines}{manner}",
		UndoneBy: byHeal, Cuts: true,
	},
	{
		Kind: KindZone, Family: NetworkFamily,
		Does: "Cuts nodes off from all others, together with the clients that live beside them. " +
			"Within the zone, and outside of it, all reach each other.",
		Words:    "cut off the zone {from}{manner}",
		UndoneBy: byHeal, Cuts: true, Needs: []Need{NeedsZones},
	},
	{
		Kind: KindPartition, Family: NetworkFamily,
		Does:  "Splits machines into sides that do not reach each other. Machines on no side reach everyone.",
		Words: "partition {sides}{manner}",
		Names: NamesSides, UndoneBy: byHeal, Cuts: true,
	},
	{
		Kind: KindBridge, Family: NetworkFamily,
		Does:  "Splits the nodes into halves, with one node between them that reaches both.",
		Words: "partition {from} | {to} with {first} as a bridge{manner}",
		Names: NamesOne, UndoneBy: byHeal, Cuts: true,
	},
	{
		Kind: KindMajorityRing, Family: NetworkFamily,
		Does:  "Lets every node reach a majority, and no two the same one: each sees only its neighbours on a ring.",
		Words: "let each of {machines} reach only its neighbours on this ring{manner}",
		Names: NamesNobody, UndoneBy: byHeal, Cuts: true, Nodes: 4,
	},
	{
		Kind: KindCut, Family: NetworkFamily,
		Does:  "Stops what one side sends to the other; the way back stays open.",
		Words: "cut what {from} sends to {to}{manner}",
		Names: NamesWay, UndoneBy: byHeal, Cuts: true,
	},
	{
		Kind: KindReset, Family: NetworkFamily,
		Does:  "Ends connections between two sides with a reset to both ends; new ones can be made at once.",
		Words: "reset the connections{links}",
		Names: NamesWay,
	},
	{
		Kind: KindSlowLink, Family: NetworkFamily,
		Does:  "Adds a delay to all packets, each way.",
		Words: "slow the links{links} by {delay}",
		Names: NamesLinks, Measures: []Measure{MeasureDelay}, UndoneBy: byHeal,
	},
	{
		Kind: KindLongTail, Family: NetworkFamily,
		Does:  "Adds a long delay, given as its mean, to a share of the packets.",
		Words: "delay {share} of the packets{links} by {delay} on average",
		Names: NamesLinks, Measures: []Measure{MeasureShare, MeasureDelay}, UndoneBy: byHeal,
	},
	{
		Kind: KindNarrowLink, Family: NetworkFamily,
		Does:  "Limits the bytes per second, each way; packets queue.",
		Words: "narrow the links{links} to {rate} bytes a second",
		Names: NamesLinks, Measures: []Measure{MeasureRate}, UndoneBy: byHeal,
	},
	{
		Kind: KindCloggedLink, Family: NetworkFamily,
		Does:  "Holds all packets back until the heal, and delivers them then.",
		Words: "clog the links{links}",
		Names: NamesLinks, UndoneBy: byHeal,
	},
	{
		Kind: KindLossyLink, Family: NetworkFamily,
		Does:  "Loses a share of the packets.",
		Words: "lose {share} of the packets{links}",
		Names: NamesLinks, Measures: []Measure{MeasureShare}, UndoneBy: byHeal,
	},
	{
		Kind: KindDuplicatingLink, Family: NetworkFamily,
		Does:  "Delivers a share of the datagrams twice. TCP throws duplicates away unseen.",
		Words: "deliver {share} of the datagrams{links} twice",
		Names: NamesLinks, Measures: []Measure{MeasureShare}, UndoneBy: byHeal,
	},
	{
		Kind: KindReorderingLink, Family: NetworkFamily,
		Does:  "Holds a share of the datagrams back, so that later ones overtake them. TCP puts them in order unseen.",
		Words: "reorder {share} of the datagrams{links}",
		Names: NamesLinks, Measures: []Measure{MeasureShare}, UndoneBy: byHeal,
	},
	{
		Kind: KindSilentResolver, Family: NetworkFamily,
		Does:     "Leaves the machines' DNS queries unanswered.",
		Words:    "leave what {machines} ask the name server unanswered",
		UndoneBy: byHeal, Needs: []Need{NeedsNames},
	},
	{
		Kind: KindFailingResolver, Family: NetworkFamily,
		Does:     "Answers the machines' DNS queries with SERVFAIL.",
		Words:    "answer what {machines} ask the name server with a failure",
		UndoneBy: byHeal, Needs: []Need{NeedsNames},
	},
	{
		Kind: KindHeal, Family: NetworkFamily,
		Does:  "Undoes all network faults.",
		Words: "heal the network",
		Names: NamesNobody,
	},

	{
		Kind: KindClockOffset, Family: ClockFamily,
		Does:     "Sets wall clocks ahead of true time by the offset, or behind if it is negative.",
		Words:    "set the clock of {machines} {offset}",
		Measures: []Measure{MeasureOffset}, UndoneBy: byClockReset,
	},
	{
		Kind: KindClockDrift, Family: ClockFamily,
		Does:     "Makes wall and monotonic clocks run fast, or slow if the drift is negative.",
		Words:    "let the clock of {machines} drift by {drift} ppm",
		Measures: []Measure{MeasureDrift}, UndoneBy: byClockReset,
	},
	{
		Kind: KindClockJump, Family: ClockFamily,
		Does:     "Moves wall clocks forward by the offset, or back if it is negative.",
		Words:    "move the clock of {machines} {offset}",
		Measures: []Measure{MeasureOffset}, UndoneBy: byClockReset,
	},
	{
		Kind: KindClockFreeze, Family: ClockFamily,
		Does:     "Stops wall clocks. The monotonic clock runs on.",
		Words:    "stop the clock of {machines}",
		UndoneBy: byClockReset,
	},
	{
		Kind: KindClockStrobe, Family: ClockFamily,
		Does:     "Moves wall clocks by the offset and back again, once in each period.",
		Words:    "let the clock of {machines} jump {offset} and again right every {period}",
		Measures: []Measure{MeasurePeriod, MeasureOffset}, UndoneBy: byClockReset,
	},
	{
		Kind: KindClockReset, Family: ClockFamily,
		Does:  "Sets clocks right again, at once.",
		Words: "set the clock of {machines} right",
	},

	{
		Kind: KindCrash, Family: MachineFamily,
		Does:     "Cuts the power: memory and unsynced data are lost. Peers are not notified.",
		Words:    "crash {machines}",
		UndoneBy: byBoot, Stops: true,
	},
	{
		Kind: KindTornCrash, Family: MachineFamily,
		Does:     "Cuts the power during a write: a random part of the unsynced appends survives.",
		Words:    "crash {machines} during a write",
		UndoneBy: byBoot, Stops: true,
	},
	{
		Kind: KindKill, Family: MachineFamily,
		Does:     "Ends the program as SIGKILL does: memory is lost, files stay as written, connections are closed.",
		Words:    "kill {machines}",
		UndoneBy: byBoot, Stops: true,
	},
	{
		Kind: KindTerminate, Family: MachineFamily,
		Does:     "Asks the program to shut down, as SIGTERM does.",
		Words:    "terminate {machines}",
		UndoneBy: byBoot, Stops: true,
	},
	{
		Kind: KindRestart, Family: MachineFamily,
		Does:  "Boots machines whose program was ended.",
		Words: "restart {machines}",
	},
	{
		Kind: KindMove, Family: MachineFamily,
		Does:  "Boots them with another address: the machine came back elsewhere, with its disk.",
		Words: "restart {machines} with another address",
		Needs: []Need{NeedsMembersFile, NeedsNames},
	},
	{
		Kind: KindUpgrade, Family: MachineFamily,
		Does:  "Boots them with the next build of the program.",
		Words: "restart {machines} with the next build",
		Needs: []Need{NeedsNextBuild},
	},
	{
		Kind: KindPause, Family: MachineFamily,
		Does: "Stops machines from running, as SIGSTOP or a long garbage collection does; " +
			"packets queue up meanwhile.",
		Words:    "pause {machines}",
		UndoneBy: byResume, Stops: true,
	},
	{
		Kind: KindSlowCPU, Family: MachineFamily,
		Does:     "Leaves programs a share of the processor only.",
		Words:    "leave {machines} {share} of the processor",
		Measures: []Measure{MeasureShare}, UndoneBy: byResume,
	},
	{
		Kind: KindResume, Family: MachineFamily,
		Does:  "Lets paused machines run on, and slowed ones at full speed.",
		Words: "resume {machines}",
	},

	{
		Kind: KindLyingDisk, Family: DiskFamily,
		Does:     "Makes fsync succeed without syncing: the next crash loses the data.",
		Words:    "let the disk of {machines} lie about what is synced",
		UndoneBy: byRepair,
	},
	{
		Kind: KindDiskErrors, Family: DiskFamily,
		Does:     "Fails a share of the writes and syncs with EIO.",
		Words:    "fail {share} of the writes to the disk of {machines}",
		Measures: []Measure{MeasureShare}, UndoneBy: byRepair, Fells: true,
	},
	{
		Kind: KindFullDisk, Family: DiskFamily,
		Does:     "Limits the free space on the disk; a write that needs more fails with ENOSPC.",
		Words:    "fill the disk of {machines} but for {room} bytes",
		Measures: []Measure{MeasureRoom}, UndoneBy: byRepair, Fells: true,
	},
	{
		Kind: KindSlowDisk, Family: DiskFamily,
		Does:     "Adds a delay to every fsync, and to every write to an os.File with O_SYNC.",
		Words:    "slow each fsync of {machines} by {delay}",
		Measures: []Measure{MeasureDelay}, UndoneBy: byRepair,
	},
	{
		Kind: KindBitRot, Family: DiskFamily,
		Does:     "Flips bits in files on the disk, permanently.",
		Words:    "turn over {bits} bits on the disk of {machines}",
		Measures: []Measure{MeasureBits}, Stays: true, Fells: true,
	},
	{
		Kind: KindDiskRepair, Family: DiskFamily,
		Does:  "Undoes all disk faults but bit rot.",
		Words: "repair the disk of {machines}",
	},

	{
		Kind: KindAddNode, Family: MembershipFamily,
		Does:  "Starts a spare node, which is a member from now on.",
		Words: "add {machines} to the cluster",
		Stays: true, Needs: []Need{NeedsMembersFile},
	},
	{
		Kind: KindRemoveNode, Family: MembershipFamily,
		Does:  "Takes a node out of the member list and stops it.",
		Words: "remove {machines} from the cluster",
		Stays: true, Needs: []Need{NeedsMembersFile},
	},
	{
		Kind: KindReplaceNode, Family: MembershipFamily,
		Does:  "Takes one node out and starts a spare in its place.",
		Words: "replace {from} by {to}",
		Names: NamesWay, Stays: true, Needs: []Need{NeedsMembersFile},
	},

	{
		Kind: KindFailpoint, Family: DefectFamily,
		Does:     "Switches a defect on that is built into the program.",
		Words:    "switch on {failpoint} in {machines}",
		Measures: []Measure{MeasureFailpoint, MeasureTerm},
		UndoneBy: []Kind{KindFailpointOff}, Needs: []Need{NeedsFailpointsFile},
	},
	{
		Kind: KindFailpointOff, Family: DefectFamily,
		Does:  "Switches all defects off that were switched on while it ran.",
		Words: "switch off what was switched on in {machines}",
	},
}
