package run

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"
)

// Known holds the failures that a team has accepted. docs/reference/known-failures.md describes their file.
type Known struct {
	// File is the argument of --known. It is empty if only a system file has named the failures.
	File     string         `json:"file,omitempty"`
	Failures []KnownFailure `json:"failures"`
	// Released names those of Failures that muster has added for the server's version.
	Released []string `json:"released,omitempty"`
}

// KnownFailure describes the incidents of one bug that is not fixed yet. An incident must match all its fields.
type KnownFailure struct {
	Name   string `json:"name"`
	Reason string `json:"reason"`
	// Kind is wrong, stuck or late.
	Kind string `json:"kind"`
	// Properties are those that the incident may violate.
	Properties []string `json:"properties"`
	// Symptoms, if not empty, are all that the incident may show, such as stale-read. Otherwise it may show any but a
	// lost write.
	Symptoms []string `json:"symptoms,omitempty"`
	// Subject names the assertion, the cause of an exit or the blocked code. Most incidents have none. After
	// some text, a final * stands for any further text.
	Subject string `json:"subject,omitempty"`
	// After, if not empty, requires that one of these faults has preceded the incident.
	After []Kind `json:"after,omitempty"`
	// AtMost, if not 0, limits the incident's duration.
	AtMost time.Duration `json:"at_most_ns,omitempty"`
	// Since is like After, and can name the fault's node and time.
	Since EarlierFault `json:"since,omitzero"`
	// Logged, if not empty, is a text that a node must have logged by the end of the incident. If nodes showed the
	// incident, it must be one of them.
	Logged string `json:"logged,omitempty"`
	// Disk, if not empty, is the mode that the nodes' disks must have: ext4, common or strict.
	Disk string `json:"disk,omitempty"`
	// MaxNodes, if not nil, limits the nodes that showed the incident. With 0, only subscribers may.
	MaxNodes *int `json:"max_nodes,omitempty"`
}

// EarlierFault requires that a fault of one of some kinds began before an incident, and matches all other fields. The
// zero value requires nothing.
type EarlierFault struct {
	Faults []Kind `json:"faults"`
	// AtLeast is how long the fault must have lasted.
	AtLeast time.Duration `json:"at_least_ns,omitempty"`
	// Within, if not nil, limits the time from the fault's end to the start of the incident or its delay.
	Within *time.Duration `json:"within_ns,omitempty"`
	// On, if not empty, is OnLeader or OnFollower.
	On string `json:"on,omitempty"`
	// ShownBy, if not empty, is ShownByTargets, ShownByOthers or ShownByDependents.
	ShownBy string `json:"shown_by,omitempty"`
	// Logged, if not empty, is a text that a target of the fault must have logged during the incident or its delay, or
	// shortly before.
	Logged string `json:"logged,omitempty"`
	// Lost, if not empty, is a text that must be among the fault's losses of files; see Injection.Losses. A star
	// stands for any text without a space.
	Lost string `json:"lost,omitempty"`
}

// The values of EarlierFault.On: the leader was among the fault's targets when it began, or only other nodes were.
const (
	OnLeader   = "leader"
	OnFollower = "follower"
)

// The values of EarlierFault.ShownBy: all nodes that show the incident are targets of such a fault, or none is, or none
// reaches a majority without those targets.
const (
	ShownByTargets    = "targets"
	ShownByOthers     = "others"
	ShownByDependents = "dependents"
)

// WithReleased returns k with those failures of a server's version whose names it lacks.
func (k Known) WithReleased(failures []KnownFailure) Known {
	for _, f := range failures {
		if !slices.ContainsFunc(k.Failures, func(own KnownFailure) bool { return own.Name == f.Name }) {
			k.Failures, k.Released = append(slices.Clip(k.Failures), f), append(slices.Clip(k.Released), f.Name)
		}
	}
	return k
}

// NeedsLogs reports whether any of the failures depends on the logs of the nodes.
func (k Known) NeedsLogs() bool {
	return slices.ContainsFunc(k.Failures, func(f KnownFailure) bool { return f.Logged != "" || f.Since.Logged != "" })
}

// Flags returns the flag that names the file, if there is one.
func (k Known) Flags() []string {
	if k.File == "" {
		return nil
	}
	return []string{"--known", k.File}
}

// Equal reports whether both accept the same failures, from the same file.
func (k Known) Equal(other Known) bool { return k.File == other.File && k.Hash() == other.Hash() }

// Hash identifies the failures. It is empty if there are none.
func (k Known) Hash() string {
	if len(k.Failures) == 0 {
		return ""
	}
	text, _ := json.Marshal(k.Failures) // plain data always encodes
	return fmt.Sprintf("%.8x", sha256.Sum256(text))
}
