package run

import (
	"encoding/json"
	"strings"
	"time"
)

// Format is the version of run.json and plan.json that this code writes. upgrade.go completes older ones.
const Format = 1

// EnvUsername and EnvPassword are the environment variables that hold the clients' credentials. A command line would be
// visible to everybody on the host, and stored with the run.
const (
	EnvUsername = "MUSTER_USERNAME"
	EnvPassword = "MUSTER_PASSWORD"
)

// Names of the files in a run folder.
const (
	RunFile     = "run.json"
	PlanFile    = "plan.json"
	HistoryFile = "history.jsonl"
	// CompressedHistoryFile takes the place of HistoryFile when a run with a large history has ended.
	CompressedHistoryFile = "history.jsonl.gz"
	TraceFile             = "trace.jsonl"
	// FullTraceFile takes the place of TraceFile if the whole trace was written, or if the load is large.
	FullTraceFile = "trace.zst"
	// OlderFullTraceFile is a full trace in JSON lines, which muster reads but does not write.
	OlderFullTraceFile = "trace.jsonl.gz"
	ClocksFile         = "clocks.jsonl"
	DelaysFile         = "delays.jsonl"
	VerdictsFile       = "verdicts.json"
	FiguresFile        = "figures.json"
	ReportFile         = "report.html"
	LogsFolder         = "logs"
	PlotsFolder        = "plots"
	// RerunFile holds what repeats a simulated run on an edited program.
	RerunFile = "rerun.json"
	// EditedFile is written for a failing run of sources with uncommitted edits. It names the revision without them.
	EditedFile = "edited.json"
	// CheckpointsFolder holds snapshots from which a simulated run can resume.
	CheckpointsFolder = "checkpoints"
)

// ViolationPicture returns the name of the file in which earlier releases drew a violation of linearizability.
func ViolationPicture(name string) string { return "porcupine-" + name + ".html" }

// ProgramEnded returns the text that precedes the time in Run.Interrupted if a machine's program exited unexpectedly.
func ProgramEnded(machine string) string { return "the program on " + machine + " ended at " }

// Keys of Run.Options.
const (
	// OptionDefects lists the enabled defects.
	OptionDefects = "defects"
	// OptionAsNacos is "true" if muster's node behaved as Nacos. OptionDefects does not list the switches for that.
	OptionAsNacos = "as-nacos"
	// OptionNacosRelease is the release that it imitated, such as "2.2.3", if one was named.
	OptionNacosRelease = "nacos-release"
	// OptionNode and OptionNext name the package that replaced muster's node, and the one that nodes were upgraded to.
	OptionNode = "node"
	OptionNext = "node-next"
	// OptionTags lists the build tags of the packages in OptionNode and OptionNext, separated by commas.
	OptionTags = "tags"
	// OptionTarget lists the nodes of a cluster that muster did not start.
	OptionTarget = "target"
	// OptionServer describes the build of the server of a store or a known bug.
	OptionServer = "server"
	// OptionServerVersion is the version of the server of a store or a known bug, or the folder of its checkout.
	OptionServerVersion = "server-version"
	// OptionShims lists the shims of the user's with which the nodes' program was built.
	OptionShims = "shims"
	// OptionRegistry names a simulated third-party registry. Use Run.Registry, which also covers live runs.
	OptionRegistry = "registry"
	// OptionSystem is the path of the system file that describes the registry. OptionSystemHash identifies how that
	// file starts nodes, and OptionSystemServer is the package that replaced its server.
	OptionSystem       = "system"
	OptionSystemHash   = "system-hash"
	OptionSystemServer = "system-server"
	// OptionCommands is the path of the file with the user's commands, if those injected the faults.
	OptionCommands = "commands"
	// OptionTest names the Go test that made the run, with package simtest. Only that test can repeat or judge it.
	OptionTest = "test"
)

// Run is run.json: what ran and how to run it again. Two simulated runs with one seed write identical files, except for
// Cost and the checksum of a compressed trace.
type Run struct {
	Format   int    `json:"format"`
	Scenario string `json:"scenario"`
	// Claim is the sentence that says what the scenario tests.
	Claim string `json:"claim"`
	Seed  uint64 `json:"seed"`
	// Stage is "simulated" or "live".
	Stage   string `json:"stage"`
	Profile string `json:"profile"`
	// Protocol is the clients' model.Protocol. It is empty for HTTP.
	Protocol string `json:"protocol,omitempty"`
	// Began is the wall time of a live run's start; zero in a simulated one.
	Began time.Time `json:"began,omitzero"`
	// Lasted is the run's length in true time.
	Lasted time.Duration `json:"lasted_ns"`
	// Tail is how long the schedule would continue the run after its last step, had the scenario left that open. It is
	// 0 if the scenario did, or if that is not known.
	Tail time.Duration `json:"tail_ns,omitempty"`
	// Interrupted says why the run ended early, if it did. End has the same information for programs; read it with
	// Ending.
	Interrupted string    `json:"interrupted,omitempty"`
	End         End       `json:"end,omitzero"`
	Machines    []Machine `json:"machines"`
	// ZoneDelay is the longest delay of a link without any fault, as between two zones, in each direction.
	ZoneDelay time.Duration `json:"zone_delay_ns,omitempty"`
	// Clients maps each workload machine to its clients' names in the history, if there are several such machines.
	Clients  map[string][]string `json:"clients,omitempty"`
	Guests   []Guest             `json:"guests,omitempty"`
	Versions map[string]string   `json:"versions"`
	// Options holds every option drawn from the seed or given by hand.
	Options map[string]string `json:"options,omitempty"`
	// Traits describe the system under test. A killed run has none; see Upgraded.
	Traits *Traits `json:"traits,omitempty"`
	// Changes are what muster gave the nodes besides the scenario's settings.
	Changes []Change `json:"changes,omitempty"`
	// WrittenBounds names the bounds that the scenario's file sets. It is nil if that is not known.
	WrittenBounds []string `json:"written_bounds,omitzero"`
	// Definition identifies what a built-in scenario was before it was fitted, so that a comparison notices when muster
	// has changed it. It is empty for other scenarios, and if it is not known.
	Definition string `json:"definition,omitempty"`
	// Harsh is set if the scenario had harsh settings.
	Harsh bool `json:"harsh,omitempty"`
	// Varied holds the values that --vary gave to the scenario. Details has the scenario with these values.
	Varied Variation `json:"varied,omitzero"`
	// Phase is set if the seed has chosen when the plan begins.
	Phase *Phase `json:"phase,omitempty"`
	// Known holds the accepted failures with which the run is judged.
	Known Known `json:"known,omitzero"`
	// Fork is set if the run was forked from a run with another seed.
	Fork *Fork `json:"fork,omitempty"`
	// Replay is the command that repeats this run.
	Replay string `json:"replay"`
	// TraceHash identifies a simulated run's whole behaviour: runs with equal hashes are identical.
	TraceHash string `json:"trace_hash,omitempty"`
	// TraceRecords is how many records were hashed.
	TraceRecords uint64 `json:"trace_records,omitempty"`
	// HistoryRecords is the length of the history, for detecting damage. It is 0 in a killed run.
	HistoryRecords int `json:"history_records,omitempty"`
	// Checksums maps the names of the recorded files to their hexadecimal SHA-256; see Folder.Seal. Killed runs have
	// none. Equal traces may compress differently, because compression restarts at a fork.
	Checksums map[string]string `json:"checksums,omitempty"`
	// Drain is set in a simulated run that expects a verdict on the property released.
	Drain *Drain `json:"drain,omitempty"`
	// Blockage is set in a simulated run that expects a verdict on the property unblocked.
	Blockage *Blockage `json:"blockage,omitempty"`
	// ApplicationBlockage is set in a simulated run that ends while a provider or a consumer is out of date.
	ApplicationBlockage *Blockage `json:"application_blockage,omitempty"`
	// ApplicationsReady is when the applications had started, so that the plan could begin. ClosingBegan is when the
	// plan and the recovery from it were over, and muster began to start and stop providers itself. Each is 0 if the
	// run did not get that far.
	ApplicationsReady time.Duration `json:"applications_ready_ns,omitempty"`
	ClosingBegan      time.Duration `json:"closing_began_ns,omitempty"`
	// Cost is the host time that the run took. It differs from run to run.
	Cost Cost `json:"cost,omitzero"`
	// Host is how busy the host was during a live run. It is nil in simulated runs, and on systems without /proc.
	Host *HostLoad `json:"host,omitempty"`
	// Expect maps properties to their expected verdicts.
	Expect map[string]string `json:"expect"`
	// Details is the scenario itself as JSON (load, plan, bounds), so that a folder can be judged again without the
	// catalog.
	Details json.RawMessage `json:"details,omitempty"`
}

// Machine is one machine of a run.
type Machine struct {
	Name    string `json:"name"`
	Address string `json:"address"`
	// Role is "node", "workload", RoleProvider or RoleConsumer.
	Role string `json:"role"`
	// Beside is the node that this workload's clients contact first. A zone fault cuts them off together. It is empty
	// if all clients share one machine.
	Beside string `json:"beside,omitempty"`
	// Zone is the name of its zone, if the cluster has zones.
	Zone string `json:"zone,omitempty"`
	// Part is this workload's share of a load that is too large for one machine, or of those beside its node, such as
	// "2/5". It is empty if the workload has them all.
	Part string `json:"part,omitempty"`
}

// Guest is a program that machines ran.
type Guest struct {
	Name   string `json:"name"`
	SHA256 string `json:"sha256"`
	Size   int64  `json:"size_bytes"`
	// Asserts is set if the program contains the Antithesis SDK, switched on.
	Asserts bool `json:"asserts,omitempty"`
}

// Cost is the host time that a run took.
type Cost struct {
	Wall time.Duration `json:"wall_ns,omitempty"`
	// CPU is the processor time from the beginning to the end.
	CPU time.Duration `json:"cpu_ns,omitempty"`
	// Shared is the part of CPU spent on a prefix that several runs share.
	Shared time.Duration `json:"shared_cpu_ns,omitempty"`
}

// HostLoad is the use of the host's processors while the clients of a live run were active. Usage is counted in
// processors: 0.5 is half of one.
type HostLoad struct {
	Processors int `json:"processors"`
	// Own is the usage of the run's nodes and clients. Others is all the rest: other programs, muster itself, and the
	// time that a hypervisor withheld.
	Own    Usage `json:"own"`
	Others Usage `json:"others"`
	// Overloaded says why the run's times and timeouts may reflect the host rather than the registry. It is empty if
	// the host was quiet.
	Overloaded string `json:"overloaded,omitempty"`
	// Overloads are the disjoint periods of an overload, in order. If it has none, it has lasted for the whole run.
	Overloads []Overload `json:"overloads,omitempty"`
}

// Overload is a period in which other programs have kept the host busy.
type Overload struct {
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
}

// OverloadedFor returns for how much of a period the host was overloaded. The load may be nil.
func (l *HostLoad) OverloadedFor(from, to time.Duration) (sum time.Duration) {
	if l == nil || l.Overloaded == "" {
		return 0
	}
	if len(l.Overloads) == 0 {
		return to - from
	}
	for _, o := range l.Overloads {
		sum += max(0, min(to, o.To)-max(from, o.From))
	}
	return sum
}

// Usage is a number of busy processors.
type Usage struct {
	// Mean is the average over the run, and Peak the average over its busiest ten seconds.
	Mean float64 `json:"mean"`
	Peak float64 `json:"peak"`
}

// Fork identifies the run that another was forked from. The two are identical up to At, and use different seeds from
// then on.
type Fork struct {
	// Seed is the parent's seed.
	Seed uint64        `json:"seed"`
	At   time.Duration `json:"at_ns"`
	// Folder is the parent's folder, as the user named it. It is empty if that is not known.
	Folder string `json:"folder,omitempty"`
	// Of is set if the parent is itself a fork.
	Of *Fork `json:"of,omitempty"`
}

// IsBuiltIn reports whether the run's scenario is one of the catalog that the user has not changed.
func (r Run) IsBuiltIn() bool { return r.Definition != "" }

// Registry returns NAME@VERSION of the third-party registry that muster started for the run, or "".
func (r Run) Registry() string {
	// A live run has the release in place of the node, and again among its versions.
	node := r.Options[OptionNode]
	if name, version, _ := strings.Cut(node, "@"); version != "" && r.Versions[name] == version {
		return node
	}
	return r.Options[OptionRegistry]
}

// Nodes returns the names of the machines with the role "node", in order.
func (r Run) Nodes() []string {
	var names []string
	for _, m := range r.Machines {
		if m.Role == "node" {
			names = append(names, m.Name)
		}
	}
	return names
}

// Plan is plan.json: the faults as they were injected.
type Plan struct {
	Format     int         `json:"format"`
	Injections []Injection `json:"strikes"` // the injections, skipped ones included
	// Exits lists the members that exited because of a fault of their disk, and did not run again.
	Exits []Exit `json:"exits,omitempty"`
	// IsVerified is set once the injections have their Effect. They then no longer match the scenario's steps by index.
	IsVerified bool `json:"-"`
}

// Exit is the end of a node's program.
type Exit struct {
	At      time.Duration `json:"at_ns"`
	Machine string        `json:"machine"`
}

// Injection is one injected fault of a run.
type Injection struct {
	// At is when the fault began. Until is when it was undone, or zero if it lasted to the end. A crash lasts until the
	// restart. For an instantaneous fault, such as reset-connections, Until equals At. A fault that delays goroutines
	// lasts until the last of them has resumed, and a slow processor until its last slow computation is over. A routine
	// operation is dated by its success, if it had one, so it may be later than the steps that follow it.
	At    time.Duration `json:"at_ns"`
	Until time.Duration `json:"until_ns,omitempty"`
	// Began is when a live stage began to inject the step. That may take long: a user's command may be slow, and a
	// restart waits until the node is ready. A simulated step has it only if it waited for several targets in turn, as
	// torn-crash does. On every stage, a routine operation that succeeded has the time at which it was asked for.
	Began time.Duration `json:"began_ns,omitempty"`
	// Completed is when a live stage had finished injecting a fault, if that was after At: a user's command may take
	// effect at any time until then.
	Completed time.Duration `json:"completed_ns,omitempty"`
	// Late is how long after its time in a user's file it began, if earlier steps held it up.
	Late time.Duration `json:"late_ns,omitempty"`
	Kind Kind          `json:"kind"`
	// Text describes it with roles resolved: "isolate n2 (leader)".
	Text string `json:"text"`
	// Machines are the resolved targets.
	Machines []string `json:"machines,omitempty"`
	// Down are the targets that an earlier fault had stopped or paused, if this step stops or adds nodes.
	Down []string `json:"down,omitempty"`
	// Deferred are the boots of earlier steps that took place in this one, because a fault held their nodes until then.
	// They have only Kind, Text and Machines; see [Injection.WithDeferred].
	Deferred []Injection `json:"deferred,omitempty"`
	// Sides are the sets of machines that a network fault separates. Links maps each machine to the machines that it
	// sends to over an affected link.
	Sides [][]string          `json:"sides,omitempty"`
	Links map[string][]string `json:"links,omitempty"`
	// Delay, Offset, Drift and Share are the fault's parameters, if it has them. Period is the cycle of an intermittent
	// fault.
	Delay  time.Duration `json:"delay_ns,omitempty"`
	Offset time.Duration `json:"offset_ns,omitempty"`
	Drift  float64       `json:"drift_ppm,omitempty"`
	Share  float64       `json:"share,omitempty"`
	Period time.Duration `json:"period_ns,omitempty"`
	// Port is the only port that a cut affects, or 0 for all.
	Port int `json:"port,omitempty"`
	// UDP is set if a cut affects only datagrams.
	UDP bool `json:"udp,omitempty"`
	// HalfOpen is set if a cut affects only the TCP connections that the senders in Links have opened.
	HalfOpen bool `json:"half_open,omitempty"`
	// IsSelective is set for a step that undoes only one fault, and leaves others that its kind undoes.
	IsSelective bool `json:"selective,omitempty"`
	// Skipped says why the stage could not inject the fault. It is empty if the fault was injected.
	Skipped string `json:"skipped,omitempty"`
	// SkipCause classifies Skipped for programs.
	SkipCause SkipCause `json:"skip_cause,omitempty"`
	// HadEffect reports whether the fault had an effect. It is false if no packet was dropped, or if an operation
	// never succeeded.
	HadEffect bool `json:"bit"`
	// Evidence describes the effect: "312 packets dropped".
	Evidence string `json:"evidence,omitempty"`
	Effect   `json:"-"`
	// Losses describes what a crash did to files: "on n1, /data/log vanished (8 bytes)". It is empty if nothing was
	// lost.
	Losses string `json:"losses,omitempty"`
	// AllLosses names every file if Losses names only the first.
	AllLosses string `json:"all_losses,omitempty"`
}

// Effect is what the history shows of a fault that a user's commands were to inject. Package checker derives it, so
// plan.json does not have it.
type Effect struct {
	// Assumed is set if nothing shows whether it took effect, and Refuted if something shows that it did not.
	Assumed, Refuted bool
	// Shortfall says why it does not count as the planned fault, although it is not refuted. It follows the fault as a
	// predicate: "ended 57.0 s too early: n1 answered again at 18.0 s".
	Shortfall string
	// DoubtedUntil, if not 0, is until when its commands may have done harm that the plan does not show.
	DoubtedUntil time.Duration
	// IsOptional is set if the scenario marks the step as optional.
	IsOptional bool
}

// FallsShort reports whether the fault keeps its run from being the one that the scenario describes.
func (s Injection) FallsShort() bool { return s.Refuted || s.Shortfall != "" }

// Partial reports whether a cut affects only one port, only UDP, or only the connections of one side.
func (s Injection) Partial() bool { return s.Port != 0 || s.UDP || s.HalfOpen }

// SkipCause says why a step was not injected.
type SkipCause string

// The causes of skipped steps.
const (
	// SkipUnsupported: the stage has no means to inject the fault.
	SkipUnsupported SkipCause = "unsupported"
	// SkipNoTarget: there was nothing to apply the step to, such as a leader, a fault to undo or a backup to restore.
	SkipNoTarget SkipCause = "no-target"
)

// Ends reports whether this step undoes faults rather than doing harm: a heal, a restart, a resume.
func (s Injection) Ends() bool { return s.Kind.Ends() }

// WithDeferred returns the step, followed by its deferred boots as steps of the same time.
func (s Injection) WithDeferred() []Injection {
	steps := []Injection{s}
	for _, boot := range s.Deferred {
		boot.Began, boot.At = s.Began, s.At
		boot.HadEffect = true
		steps = append(steps, boot)
	}
	return steps
}

// Lists reports whether a change of the members puts its target with an index on the member list. A replacement names
// the old node first.
func (s Injection) Lists(target int) bool {
	leaves := s.Kind.Has(UnlistsNodes) && target == 0
	return s.Kind.Has(ListsNodes) && !leaves
}

// Harms reports whether this step is a fault, rather than the end or the preparation of one, or an operation.
func (s Injection) Harms() bool { return !s.Ends() && !s.Kind.Harmless() }

// LogLine is one line that a program printed.
type LogLine struct {
	// T is true time since the run began.
	T time.Duration `json:"t"`
	// Boot counts the machine's boots, from 1.
	Boot int `json:"boot"`
	// Stream is 1 for standard output, 2 for standard error.
	Stream int    `json:"stream"`
	Text   string `json:"text"`
}

// ClockSample records the error of a machine's wall clock at one moment.
type ClockSample struct {
	T       time.Duration `json:"t"`
	Machine string        `json:"machine"`
	// Offset is the machine's clock minus true time.
	Offset time.Duration `json:"offset_ns"`
}
