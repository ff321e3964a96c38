package run

import (
	"encoding/json"
	"time"
)

// Names of the events that a registry node logs, with their attributes in braces. A node writes them to standard error
// in log/slog's JSON format, with the name in "msg" and its address in "node". Roles, lanes and conditions are derived
// from them on both stages.
const (
	// EventNodeStart {members, build}: the process is up. EventNodeReady: it serves. EventNodeStop {reason}: it shuts
	// down gracefully.
	EventNodeStart = "node.start"
	EventNodeReady = "node.ready"
	EventNodeStop  = "node.stop"
	// EventNodeUsage {heap_bytes, persistent, entries: {table: count}}: the answer to SIGUSR1. It has the live heap
	// after a collection, the number of addresses of persistent instances, and the sizes of the tables that are empty
	// while the node has no clients.
	EventNodeUsage = "node.usage"
	// EventRaftState {state: follower|candidate|leader|shutdown, term, election_timeout_ms}: this node's own Raft state
	// changed.
	EventRaftState = "raft.state"
	// EventRaftLeader {leader: "ip:port" or "", term}: this node's view of the leader changed.
	EventRaftLeader = "raft.leader"
	// EventRaftMember {member, change: added|given a vote|removed, term}: this leader changed the Raft membership.
	// EventRaftJoin {members}: this node joined an existing cluster with an empty data folder.
	EventRaftMember = "raft.member"
	EventRaftJoin   = "raft.join"
	// EventRaftHalt {error}: this node failed to append to its log, and has left Raft until it restarts.
	EventRaftHalt = "raft.halt"
	// EventRaftVoters {voters: "n1 n2"}: this leader has chosen the nodes that vote, although no step of the plan asked
	// for that. The change may not be committed yet.
	EventRaftVoters = "raft.voters"
	// EventRaftSnapshot {state: taken|sent|restored}: this node took, sent or restored a snapshot.
	EventRaftSnapshot = "raft.snapshot"
	// EventMemberState {member: "ip:port", state: UP|SUSPICIOUS|DOWN, failures, reason}: this node's view of a peer
	// changed.
	EventMemberState = "member.state"
	// EventMemberList {members, added, removed}: this node's list of members changed.
	EventMemberList = "member.list"
	// EventDistroSyncFailed {target, client, error}, EventDistroVerifyFailed {target, client}, EventDistroLoaded {from,
	// clients}.
	EventDistroSyncFailed   = "distro.sync.failed"
	EventDistroVerifyFailed = "distro.verify.failed"
	EventDistroLoaded       = "distro.loaded"
	// EventInstanceUnhealthy and EventInstanceExpired {service, instance, silent_ms}: the responsible node's heartbeat
	// check.
	EventInstanceUnhealthy = "instance.unhealthy"
	EventInstanceExpired   = "instance.expired"
	// EventInstanceProbed {service, instance, healthy, found}: the responsible node committed a change of a persistent
	// instance's health.
	EventInstanceProbed = "instance.probed"
	// EventClientExpired {client}: a silent connection was dropped, with everything that it registered.
	EventClientExpired = "client.expired"
	// EventFailpointEnabled and EventFailpointDisabled {name}: a defect was switched on or off.
	EventFailpointEnabled  = "failpoint.enabled"
	EventFailpointDisabled = "failpoint.disabled"
)

// TimerAttribute marks any event as the effect of a timer. Its value is the name of the setting that governs the timer.
const TimerAttribute = "timer"

// NodeEvent is a log line that carries one of the events above.
type NodeEvent struct {
	T       time.Duration
	Machine string
	Name    string
	// Attributes are the line's other fields as JSON decodes them: string, float64, bool, nil.
	Attributes map[string]any
}

// Text returns a string attribute, or "" if there is none.
func (e NodeEvent) Text(name string) string { s, _ := e.Attributes[name].(string); return s }

// Number returns a numeric attribute, or 0 if there is none.
func (e NodeEvent) Number(name string) float64 { n, _ := e.Attributes[name].(float64); return n }

// ParseNodeEvent reads a log line as an event; ok is false for anything else that a program may print.
func ParseNodeEvent(machine string, line LogLine) (event NodeEvent, ok bool) {
	if len(line.Text) == 0 || line.Text[0] != '{' {
		return event, false
	}
	attributes := map[string]any{}
	if json.Unmarshal([]byte(line.Text), &attributes) != nil {
		return event, false
	}
	name, ok := attributes["msg"].(string)
	if !ok {
		return event, false
	}
	delete(attributes, "msg")
	return NodeEvent{T: line.T, Machine: machine, Name: name, Attributes: attributes}, true
}

// EventClockRead {offset_ms} is logged by the polls of a target with clock faults: by how much a node's clock is ahead.
// They read whole seconds, which a server may cache, so they log only changes of at least ClockResolution.
const (
	EventClockRead  = "clock.read"
	ClockResolution = 3 * time.Second
)

// EventTrial is logged by clients that have only tried each call, as the first check of a system file. Its field
// "problem" is empty if all calls worked.
const EventTrial = "workload.trial"

// EventOtherEntries {names} is logged by clients that find no entry of the applications' service at a node. It names
// the services or keys that the node has instead.
const EventOtherEntries = "workload.other-entries"
