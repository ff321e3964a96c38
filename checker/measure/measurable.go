package measure

import (
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/lapse"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// This file finds the objectives that no run could miss. They are not measurable, and so never met.

func notMeasurable(reason string, arguments ...any) conclude.Doubt {
	return conclude.Doubtf(verdict.CauseNotMeasurable, verdict.NotMeasurable+": "+reason, arguments...)
}

// unless returns a measure that is not measurable if hidden says so. A value above 0 disproves that, and counts.
func unless(hidden func(history.Input) conclude.Doubt, measure measureFunc) measureFunc {
	return func(in history.Input, i *measurement) conclude.Doubt {
		why := measure(in, i)
		if impossible := hidden(in); impossible.Exists() && i.Value == 0 {
			return impossible
		}
		return why
	}
}

var onlyOffered = notMeasurable(
	"the lists of applications show only which providers are offered as healthy; use live_missing")

// neverUnhealthy says why no list can show a live instance as unhealthy.
func neverUnhealthy(in history.Input) conclude.Doubt {
	shows := in.Traits().Shows
	switch connected, others := countOwners(in); {
	case in.HasApplications():
		return onlyOffered
	case shows == nil:
	case !shows.Unhealthy:
		return notMeasurable("this system does not mark a silent instance as unhealthy; use live_missing%s",
			orDeclare(in, "unhealthy"))
	case connected > 0 && others == 0:
		return notMeasurable("an instance that is registered over gRPC stays healthy until it is removed; " +
			"use live_missing, or set load.protocol to http")
	case alwaysProtected(in):
		return notMeasurable("with a protection threshold of 1, lists show every instance as healthy; " +
			"lower the threshold, or use live_missing")
	}
	return conclude.Doubt{}
}

// neverTwice says why no list can have several entries of an instance.
func neverTwice(in history.Input) conclude.Doubt {
	shows := in.Traits().Shows
	switch connected, others := countOwners(in); {
	case in.HasApplications():
		return onlyOffered
	case shows == nil:
	case shows.Duplicates == "":
		return notMeasurable("this system keeps one entry for each instance; remove this objective%s",
			orDeclare(in, "duplicates"))
	case shows.Duplicates == run.DuplicatesByNode && len(in.FirstMembers()) == 1:
		return notMeasurable("only an instance that is registered at two nodes has two entries; raise cluster.nodes")
	case shows.Duplicates == run.DuplicatesByConnection && connected == 0 && others > 0:
		return notMeasurable("an instance that is registered over HTTP has one entry; set load.protocol to grpc")
	}
	return conclude.Doubt{}
}

// orDeclare returns the advice to set a key below lists, if the system is described by a file.
func orDeclare(in history.Input, key string) string {
	if in.Run.Options[run.OptionSystem] == "" {
		return ""
	}
	return ", or set lists." + key + " in the system file if that is wrong"
}

// countOwners counts the ephemeral instances that belong to a connection, and the others.
func countOwners(in history.Input) (connected, others int) {
	for _, owner := range lapse.OfLists(in).Owners {
		if reach.Of(in).UsesConnection(owner) {
			connected++
		} else {
			others++
		}
	}
	return connected, others
}

// withLeader says why a run shows no elections.
func withLeader(in history.Input) conclude.Doubt {
	switch shows := in.Traits().Shows; {
	case len(history.LeaderEvents(in.Events)) > 0:
		return conclude.Doubt{}
	case shows != nil && !shows.Elections:
		return notMeasurable("this system has no leader; remove this objective")
	}
	return notMeasurable("no node reported that it is the leader")
}

// unmeasuredPart says which part of an impact the run cannot show.
func unmeasuredPart(in history.Input, name verdict.Property) conclude.Doubt {
	isOfDead := name == "dead_listed" || name == "dead_healthy"
	if isOfDead && in.HasApplications() && len(lapse.OfLists(in).Deaths) == 0 {
		return conclude.Doubtf(verdict.CauseNothingToJudge, "no provider died, so only deregistrations count")
	}
	if list, found := firstProtected(in); found && name == "live_unhealthy" {
		return conclude.Doubtf(verdict.CauseNothingToJudge,
			"the protection threshold of %s may have hidden unhealthy entries, first at %s",
			list.Service.Name, words.Tenths(list.Answered))
	}
	return conclude.Doubt{}
}

// beyondReach says why the load cannot exceed a limit on an impact, which is in the impact's unit.
func beyondReach(in history.Input, name verdict.Property, limit float64) conclude.Doubt {
	if in.Traits().Shows == nil { // nothing is known of the system
		return conclude.Doubt{}
	}
	switch name {
	case "write_latency", "read_latency":
		if timeout := reach.Of(in).Load.LongestTimeout(); timeout > 0 && limit >= milliseconds(timeout) {
			return notMeasurable("clients give up after %s, so no successful call can exceed the limit; "+
				"lower it, or raise load.timeout", words.Bound(timeout))
		}
	case "request_latency":
		if timeout := in.Scenario().Applications.Request.WithDefaults().Timeout; limit >= milliseconds(timeout) {
			return notMeasurable("a request fails after %s, so no successful one can exceed the limit; "+
				"lower it, or raise request.timeout", words.Bound(timeout))
		}
	case "clients_at_node":
		clients := 0
		for _, count := range clientsByNode(in) {
			clients += count
		}
		if limit >= float64(clients) {
			return notMeasurable("the run ends with %s, so no node can exceed the limit; "+
				"lower it, or raise load.ephemeral_clients", words.Counted(clients, "registered client"))
		}
	}
	return conclude.Doubt{}
}
