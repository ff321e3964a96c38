package model

import (
	"cmp"
	"strconv"
	"time"
)

// Retry is when and where a client repeats a failed write, heartbeat or watch.
type Retry struct {
	// Pause is the time before the first repetition. It doubles with each further failure, up to MaxPause. Zero means
	// 500 ms, and a zero MaxPause means Pause.
	Pause    time.Duration `json:"pause_ns,omitempty"`
	MaxPause time.Duration `json:"max_pause_ns,omitempty"`
	// AttemptsPerNode is how often it tries a node before it moves to the next. Zero means once.
	AttemptsPerNode int `json:"attempts_per_node,omitempty"`
}

// DefaultRetryPause is the default of Retry.Pause.
const DefaultRetryPause = 500 * time.Millisecond

// EtcdClient holds the options of etcd's client library that decide whether a client notices a lost member.
type EtcdClient struct {
	// RequireLeader ends a watch when its member has no leader. Nil means true.
	RequireLeader *bool `json:"require_leader,omitempty"`
	// Keepalives makes a client ping a connection that has been idle for KeepaliveTime, and close it after
	// KeepaliveTimeout without an answer. Nil means true, and a zero time means DefaultKeepalive.
	Keepalives       *bool         `json:"keepalives,omitempty"`
	KeepaliveTime    time.Duration `json:"keepalive_time_ns,omitempty"`
	KeepaliveTimeout time.Duration `json:"keepalive_timeout_ns,omitempty"`
	// NewLeases makes a client take a new lease whenever it registers an instance again. The old one expires.
	// After a failed write, the instance keeps its lease for as long as that lives.
	NewLeases bool `json:"new_leases,omitempty"`
}

// DefaultKeepalive is the default of an EtcdClient's times. gRPC allows no shorter KeepaliveTime.
const DefaultKeepalive = 10 * time.Second

// The times of an instance of Nacos that asks for none.
const nacosUnhealthyAfter, nacosLease = 15 * time.Second, 30 * time.Second

// LeaseMetadata returns the metadata with which an instance of Nacos asks for Lease and UnhealthyAfter, or nil if the
// load sets neither.
func (l Load) LeaseMetadata() map[string]string {
	if l.Lease == 0 && l.UnhealthyAfter == 0 {
		return nil
	}
	millis := func(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
	unhealthy := cmp.Or(l.UnhealthyAfter, min(l.Lease, nacosUnhealthyAfter))
	metadata := map[string]string{
		UnhealthyAfterKey: millis(unhealthy),
		// Nacos refuses an instance whose interval, 5 s unless it says otherwise, is longer than its timeouts.
		"preserved.heart.beat.interval": millis(min(l.BeatInterval, unhealthy)),
	}
	if l.Lease > 0 {
		metadata[RemovedAfterKey] = millis(l.Lease)
	}
	return metadata
}

// choiceProblems validates the lease, the retries and the options of etcd's clients.
func (l Load) choiceProblems() (wrong fieldErrors) {
	if l.Lease < 0 || l.Lease%time.Second != 0 {
		wrong.add("lease", "lease is %v; it must be a positive, whole number of seconds", l.Lease)
	} else if lease := cmp.Or(l.Lease, nacosLease); l.UnhealthyAfter < 0 || l.UnhealthyAfter > lease {
		wrong.add("unhealthy_after", "unhealthy_after is %v; it must be positive, and at most the lease, %v",
			l.UnhealthyAfter, lease)
	}
	if l.MarkerTTL < 0 || l.MarkerTTL%time.Second != 0 {
		wrong.add("marker_ttl", "marker_ttl is %v; it must be a positive, whole number of seconds", l.MarkerTTL)
	}
	if l.Variety.Leases && l.LeaseMetadata() != nil {
		wrong.add("variety.leases", "variety.leases draws the leases, so lease and unhealthy_after cannot be set")
	}
	switch r, pause := l.Retry, cmp.Or(l.Retry.Pause, DefaultRetryPause); {
	case r != Retry{} && l.Variety.Retries:
		wrong.add("variety.retries", "variety.retries draws the retries, so retry cannot be set")
	case pause < 0:
		wrong.add("retry.pause", "retry.pause is %v; it must be positive", pause)
	case r.MaxPause != 0 && r.MaxPause < pause:
		wrong.add("retry.max_pause", "retry.max_pause is %v; it must be at least the pause, %v", r.MaxPause, pause)
	case r.AttemptsPerNode < 0:
		wrong.add("retry.attempts_per_node", "retry.attempts_per_node is %d; it must be 1 or more", r.AttemptsPerNode)
	}
	switch e := l.Etcd; {
	case e.Keepalives != nil && !*e.Keepalives && (e.KeepaliveTime != 0 || e.KeepaliveTimeout != 0):
		wrong.add("etcd.keepalives", "etcd.keepalives is false, so keepalive_time and keepalive_timeout cannot be set")
	case e.KeepaliveTime != 0 && e.KeepaliveTime < DefaultKeepalive:
		wrong.add("etcd.keepalive_time", "etcd.keepalive_time is %v; gRPC needs at least %v",
			e.KeepaliveTime, DefaultKeepalive)
	case e.KeepaliveTimeout < 0:
		wrong.add("etcd.keepalive_timeout", "etcd.keepalive_timeout is %v; it must be positive", e.KeepaliveTimeout)
	}
	return wrong
}
