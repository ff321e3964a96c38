package scenarios_test

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/account"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/reports"
	"muster/scenarios"
	"muster/sim/trace"
)

// reviewedFigures are the columns of the guide's review.
var reviewedFigures = []func(*records, string) time.Duration{
	(*records).deadListed, (*records).unreachableListed, (*records).liveMissing, (*records).writeOutage,
}

func TestEachCellOfAReviewAgreesWithTheHistory(t *testing.T) {
	slow.Test(t, "it runs four scenarios of five nodes")
	t.Parallel()
	all, err := scenarios.ReadFile("../docs/tutorial/sites.yaml")
	require.NoError(t, err)
	var folders []run.Folder
	recounted := map[string]*records{}
	for _, s := range all {
		s.Cluster.AsNacos = true
		_, folder := runOnce(t, s, *seedFlag, trace.None)
		verdictsOn(t, s, *seedFlag, folder)
		folders = append(folders, folder)
		recounted[s.Name] = readRecords(t, folder)
	}
	results, err := reports.ReadResults(folders)
	require.NoError(t, err)
	var screen, summary strings.Builder
	out := t.TempDir()
	require.NoError(t, reports.Table(&screen, results, false))
	require.NoError(t, reports.WriteMarkdown(&summary, results, out, ""))
	require.NoError(t, reports.WriteIndex(out, folders))

	row := regexp.MustCompile(`(?m)^ *([a-z-]+)((?: +[✓✗?]? ?≥?[\d.]+ m?s(?: \(limit [^)]*\))?)+)$`)
	cell := regexp.MustCompile(`([✓✗?]?) ?≥?([\d.]+ m?s)(?: \(limit [^)]*\))?`)
	rows := row.FindAllStringSubmatch(screen.String(), -1)
	require.Len(t, rows, 3*len(all), screen.String())
	var r *records
	inOrder := ""
	for _, found := range rows {
		zone := found[1]
		if own, isScenario := recounted[zone]; isScenario {
			r = own
			zone = ""
		}
		for i, c := range cell.FindAllStringSubmatch(found[2], -1) {
			assert.InDelta(t, reviewedFigures[i](r, zone).Seconds(), seconds(c[2]).Seconds(),
				(r.load().ObserveInterval + time.Second).Seconds(), "%s, %q, column %d", r.Run.Scenario, zone, i+1)
			assert.NotEqual(t, "?", c[1], screen.String())
			inOrder += regexp.QuoteMeta(strings.TrimSpace(c[0])) + "(?s:.*?)"
		}
	}
	assert.Regexp(t, inOrder, summary.String())
	assert.Regexp(t, inOrder, readPage(t, filepath.Join(out, reports.IndexFile)))
	assert.Greater(t, recounted["link-fails"].writeOutage("west"), time.Minute)
	assert.Contains(t, strings.Join(strings.Fields(screen.String()), " "), "the timer nacos.naming.client.expired.time")
}

func (r *records) load() model.Load {
	s, _ := scenarios.Parse(r.Run.Details)
	return s.Load
}

// machineOf returns a machine by its own name, or by that of one of its clients.
func (r *records) machineOf(name string) run.Machine {
	at := slices.IndexFunc(r.Run.Machines, func(m run.Machine) bool {
		return m.Name == name || slices.Contains(r.Run.Clients[m.Name], name)
	})
	return r.Run.Machines[at]
}

func (r *records) isIn(zone, name string) bool { return zone == "" || r.machineOf(name).Zone == zone }

// longestStretch returns the longest time for which a holder in a zone had an instance wrong in one way.
func (r *records) longestStretch(
	zone string, flawIn func(namedInstance, heldList) (account.Kind, time.Duration), way account.Kind,
) (longest time.Duration) {
	for id := range r.writes {
		held := map[string][]heldList{}
		for _, l := range r.lists {
			if l.service == id.service && id.ephemeral && !id.service.IsSteady() && r.isIn(zone, l.holder) {
				held[l.holder] = append(held[l.holder], l)
			}
		}
		for _, lists := range held {
			for _, s := range r.follow(id, lists, flawIn) {
				const usualDelay = 5 * time.Second
				lastWrong := slices.IndexFunc(lists, func(l heldList) bool { return l.answered >= s.to }) - 1
				isUsual := way == account.Missing &&
					lists[max(lastWrong, 0)].asked < r.registeredSince(id, s.from)+usualDelay
				if s.how == way && !isUsual {
					longest = max(longest, s.to-s.from)
				}
			}
		}
	}
	return longest
}

// registeredSince returns since when an instance has been registered at a moment.
func (r *records) registeredSince(id namedInstance, at time.Duration) (since time.Duration) {
	for _, w := range r.writes[id] {
		switch {
		case w.Completed.T > at:
		case w.Invoked.Call == model.Deregister:
			since = 0
		case w.Invoked.Call == model.Register && succeeded(w):
			since = cmp.Or(since, w.Completed.T)
		}
	}
	return since
}

// deadListed counts from a death, as for clients with connections, and across the restarts of a node.
func (r *records) deadListed(zone string) (longest time.Duration) {
	for id, writes := range r.writes {
		for _, l := range r.lists {
			if l.service != id.service || id.service.IsSteady() || !r.isIn(zone, l.holder) {
				continue
			}
			switch flaw, since := r.presence(id, l); flaw {
			case account.Dead:
				longest = max(longest, l.answered-r.silences[writes[0].Invoked.Client][0][0])
			case deregistered:
				longest = max(longest, l.answered-since)
			}
		}
	}
	return longest
}

func (r *records) liveMissing(zone string) time.Duration {
	return r.longestStretch(zone, r.presence, account.Missing)
}

// unreachableListed knows only partitions between whole zones.
func (r *records) unreachableListed(zone string) time.Duration {
	return r.longestStretch(zone, func(id namedInstance, l heldList) (account.Kind, time.Duration) {
		isFar := r.machineOf(r.writes[id][0].Invoked.Client).Zone != r.machineOf(l.holder).Zone
		flaw, _ := r.presence(id, l)
		if shown := l.find(id.key); shown == nil || !shown.Healthy || !isFar || flaw != "" {
			return "", 0
		}
		for _, s := range r.Plan.Injections {
			if s.Kind != run.KindPartition || l.asked < s.At || l.answered >= s.Until {
				continue
			}
			if cutFor := (l.asked - s.At) % cmp.Or(s.Period, s.Until); s.Period == 0 || cutFor < s.Period/2 {
				return account.Dead, l.asked - cutFor
			}
		}
		return "", 0
	}, account.Dead)
}

func (r *records) writeOutage(zone string) (longest time.Duration) {
	if zone == "" {
		for _, zone := range run.Zones(r.Run.Machines) {
			longest = max(longest, r.writeOutage(zone))
		}
		return longest
	}
	for _, path := range []account.Path{account.Raft, account.Distro} {
		calls := slices.DeleteFunc(slices.Clone(r.operations), func(o model.Operation) bool {
			isCounted := o.Invoked.Call != model.Observe && !model.IsPinned(o.Invoked.Client)
			isWrite := r.rowOf(o) == account.Row{Path: path, Use: account.Writes}
			return !isWrite || !isCounted || !r.isIn(zone, o.Invoked.Client)
		})
		var served time.Duration
		for _, success := range slices.SortedFunc(slices.Values(calls), func(a, b model.Operation) int {
			return cmp.Compare(a.Completed.T, b.Completed.T)
		}) {
			if !succeeded(success) {
				continue
			}
			first := slices.IndexFunc(calls, func(o model.Operation) bool { return o.Invoked.T >= served })
			if first >= 0 && failedOrHung(calls[first]) {
				longest = max(longest, success.Completed.T-calls[first].Invoked.T)
			}
			served = success.Completed.T
		}
	}
	return longest
}
