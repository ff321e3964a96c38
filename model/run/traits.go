package run

import "time"

// Traits are the facts about a system's design that checkers need. The system declares them and a run records them, so
// that no rule depends on a system's name.
type Traits struct {
	// IsPresumed is set if the run has recorded no traits, as after a kill. Most of them are then unknown.
	IsPresumed bool `json:"-"`
	// UpdateReplaces is set if an update registers the instance again. Otherwise it overrides the registered values.
	UpdateReplaces bool `json:"update_replaces,omitempty"`
	// KeepsOverrides is set if an override must survive later registrations. Otherwise either may be listed.
	KeepsOverrides bool `json:"keeps_overrides,omitempty"`
	// AlwaysProtects is set if every service has a protect threshold, which counts disabled instances too.
	AlwaysProtects bool `json:"always_protects,omitempty"`
	// WaitsUntilVisible is set if a node that forwards a persistent write waits until it lists that write itself.
	WaitsUntilVisible bool `json:"waits_until_visible,omitempty"`
	// WritesToLeader is set if a persistent write needs only the majority, and no node that is responsible for it.
	WritesToLeader bool `json:"writes_to_leader,omitempty"`
	// AnyNodeServes is set if, under any fault of the network, each running node serves ephemeral instances and shares
	// them with the peers that it reaches, and a leader that reaches a majority keeps serving.
	AnyNodeServes bool `json:"any_node_serves,omitempty"`
	// TakesDetours is set if, with AnyNodeServes, a node also shares them with the nodes that its peers reach.
	TakesDetours bool `json:"takes_detours,omitempty"`
	// HidesOldConnections is set if a node that learns of an instance's new connection no longer lists its copy from an
	// earlier one, unless the node of that connection confirms it again.
	HidesOldConnections bool `json:"hides_old_connections,omitempty"`
	// DiscountsPauses is set if a node that resumes does not count its own pause as the silence of clients.
	DiscountsPauses bool `json:"discounts_pauses,omitempty"`
	// OtherAnswers is set if the model of the API does not describe the system's answers.
	OtherAnswers bool `json:"other_answers,omitempty"`
	// RoutesOnlyVersionOne is set if an ephemeral write through a later version of the HTTP API may stay at its node.
	RoutesOnlyVersionOne bool `json:"routes_only_version_one,omitempty"`
	// RefusesHealth is set if the system may refuse to set the health of a persistent instance by hand.
	RefusesHealth bool `json:"refuses_health,omitempty"`
	// OnlyLocalReads is set if the system has no linearizable reads.
	OnlyLocalReads bool `json:"only_local_reads,omitempty"`
	// ReadsAnyReplica is set if a node may pass a read to any replica, so that its answers can step back after a fault.
	ReadsAnyReplica bool `json:"reads_any_replica,omitempty"`
	// Watches is set if subscribers do not back off while their service is empty, as those that poll over HTTP do.
	Watches bool `json:"watches,omitempty"`
	// UntimedPushes is set if the system promises no time in which subscribers learn of a change.
	UntimedPushes bool `json:"untimed_pushes,omitempty"`
	// PushLease is how long a node pushes to a subscriber after its last poll. Zero means three intervals of polls.
	PushLease time.Duration `json:"push_lease_ns,omitempty"`
	// RaftPort carries only Raft, and MembersPort all other replication. Each is 0 if it is unknown.
	RaftPort    int `json:"raft_port,omitempty"`
	MembersPort int `json:"members_port,omitempty"`
	// LogsTerms is set if muster reads each leader's term from its log, even on real processes.
	LogsTerms bool `json:"logs_terms,omitempty"`
	// Unpromised names properties that the system does not promise. None of them is judged by default.
	Unpromised []string `json:"unpromised,omitempty"`
	// Shows is nil if it is not known, as in a killed run. All figures then count as measurable.
	Shows *Shows `json:"shows,omitempty"`
	// Promised holds the bounds that the system promises, by their keys in a scenario file, such as "converge".
	Promised map[string]time.Duration `json:"promised_ns,omitempty"`
}

// Shows says which conditions a system's design allows at all. An objective about any other is not measurable.
type Shows struct {
	// Unhealthy is set if nodes mark an instance as unhealthy when its heartbeats are overdue. That excludes an
	// instance which lives as long as its client's connection.
	Unhealthy bool `json:"unhealthy,omitempty"`
	// Duplicates says how one instance can get several entries. It is empty if it cannot.
	Duplicates Duplicates `json:"duplicates,omitempty"`
	// Elections is set if the cluster elects a leader.
	Elections bool `json:"elections,omitempty"`
}

// Duplicates is a way in which an instance gets several entries.
type Duplicates string

// An instance has an entry for each connection, or each node, at which it is registered. With DuplicatesAnyhow, no
// condition is known.
const (
	DuplicatesByConnection Duplicates = "connection"
	DuplicatesByNode       Duplicates = "node"
	DuplicatesAnyhow       Duplicates = "anyhow"
)

// WithProfile returns the traits with those of a Run.Profile added.
func (t Traits) WithProfile(profile string) Traits {
	if profile == "nacos1" {
		t.UpdateReplaces, t.AlwaysProtects, t.WaitsUntilVisible, t.OtherAnswers = true, true, true, true
		t.PushLease = 10 * time.Second
	}
	return t
}
