package scenarios_test

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
)

// saidHarm is what the sentence about a harm says.
type saidHarm struct {
	text  string
	path  account.Path
	kind  string
	place []string
	// counts has the calls by their noun, and the instances under "instance".
	counts           map[string]int
	length, from, to time.Duration
}

var (
	harmSentence = regexp.MustCompile(
		`^(Raft|Distro) at (?:subscribers? )?([^:]+): (.*?([\d.]+ s).*), from ([\d.]+ s) to ([\d.]+ s|the end) \(`)
	countedNoun = regexp.MustCompile(`(\d+) (?:live |dead )?(write|read|heartbeat|look-up|instance)`)
	stoppedNoun = regexp.MustCompile(`no (\S+) succeeded for [\d.]+ s(?:, and (\d+) failed)?`)
	kindsByWord = [][2]string{
		{"succeeded for", account.Stopped}, {"failed over", account.Failed}, {"took up to", account.Slow},
		{"missing", "missing"}, {"stale", "stale"}, {"unhealthy", "unhealthy"}, {"twice", "duplicated"},
		{"still listed", "dead"},
	}
)

func parseHarm(t *testing.T, text string, r run.Run) saidHarm {
	parts := harmSentence.FindStringSubmatch(text)
	require.NotNil(t, parts, text)
	h := saidHarm{
		text: text, path: account.Path(strings.ToLower(parts[1])), place: strings.Split(parts[2], ", "),
		counts: map[string]int{}, length: seconds(parts[4]), from: seconds(parts[5]),
		to: cmp.Or(seconds(parts[6]), r.Lasted),
	}
	if parts[2] == "all nodes" {
		h.place = r.Nodes()
	}
	hasWord := func(kind [2]string) bool { return strings.Contains(text, kind[0]) }
	h.kind = kindsByWord[slices.IndexFunc(kindsByWord, hasWord)][1]
	if stopped := stoppedNoun.FindStringSubmatch(text); stopped != nil {
		h.counts[stopped[1]], _ = strconv.Atoi(cmp.Or(stopped[2], "0"))
	}
	for _, found := range countedNoun.FindAllStringSubmatch(parts[3], -1) {
		h.counts[found[2]], _ = strconv.Atoi(found[1])
	}
	return h
}

// rounding is the error of a moment, and roundingOf that of a length.
const rounding = 51 * time.Millisecond

func roundingOf(length time.Duration) time.Duration {
	if length < 10*time.Second {
		return rounding
	}
	return 10 * rounding
}

var nounsOfUses = map[account.Use]string{
	account.Writes: "write", account.Reads: "read", account.Heartbeats: "heartbeat", account.Lists: "look-up",
}

// recountCalls checks the harms to calls. Each failed call of a client must be counted once, and no other.
func (r *records) recountCalls(t *testing.T, harms []saidHarm) {
	for _, row := range account.Rows {
		calls := r.callsIn(account.Column{Nodes: r.Run.Nodes(), To: r.Run.Lasted}, row)
		calls = slices.DeleteFunc(calls, func(o model.Operation) bool { return o.Completed.NotRegistered })
		noun := nounsOfUses[row.Use]
		ofRow := slices.DeleteFunc(slices.Clone(harms), func(h saidHarm) bool {
			_, has := h.counts[noun]
			return !has || h.path != row.Path
		})
		failed, said := 0, 0
		certain, possible := make([]int, len(ofRow)), make([]int, len(ofRow))
		slowest := make([][]time.Duration, len(ofRow))
		for _, o := range calls {
			if !failedOrHung(o) {
				continue
			}
			var around []int
			for i, h := range ofRow {
				isOfKind := h.kind == account.Stopped || succeeded(o) == (h.kind == account.Slow)
				isInside := h.from-rounding <= max(o.Invoked.T, o.Completed.T) && o.Invoked.T <= h.to+rounding
				if isOfKind && isInside && slices.Contains(h.place, nodeOf(o)) {
					around = append(around, i)
				}
			}
			assert.NotEmpty(t, around, "no harm has the %s of %s at %v", noun, o.Invoked.Client, o.Invoked.T)
			for _, i := range around {
				if succeeded(o) && ofRow[i].kind == account.Stopped {
					continue
				}
				possible[i]++
				slowest[i] = append(slowest[i], o.Completed.T-o.Invoked.T)
				if len(around) == 1 {
					certain[i]++
				}
			}
			if !succeeded(o) {
				failed++
			}
		}
		for i, h := range ofRow {
			assert.True(t, certain[i] <= h.counts[noun] && h.counts[noun] <= possible[i], "%d to %d: %s", certain[i],
				possible[i], h.text)
			if h.kind != account.Slow {
				said += h.counts[noun]
			}
			if h.kind == account.Stopped {
				recountStop(t, h, calls)
			}
		}
		assert.Equal(t, failed, said, "failed %s", row.Title())
	}
	for _, h := range harms {
		if !slices.Contains(account.Flaws, h.kind) {
			r.recountTimes(t, h)
		}
	}
}

// recountStop checks that no call succeeded in an outage, and that each of its nodes was tried.
func recountStop(t *testing.T, h saidHarm, calls []model.Operation) {
	var tried []string
	for _, o := range calls {
		isInside := h.from+rounding < o.Invoked.T && o.Completed.T < h.to-rounding
		assert.False(t, isInside && succeeded(o), "a call succeeded at %v: %s", o.Completed.T, h.text)
		if h.from-rounding <= o.Completed.T && o.Invoked.T <= h.to+rounding && failedOrHung(o) {
			tried = append(tried, nodeOf(o))
		}
	}
	assert.Subset(t, tried, h.place, h.text)
}

// recountTimes checks that calls begin and end a harm, and give it its length.
func (r *records) recountTimes(t *testing.T, h saidHarm) {
	isNear := func(a, b, margin time.Duration) bool { return (a - b).Abs() <= margin }
	startMargin := rounding
	if h.kind == account.Stopped { // it begins with its fault
		startMargin += time.Second
	}
	toTheEnd := h.to == r.Run.Lasted
	var begins, ends, hasLength bool
	for _, o := range r.operations {
		isOfSeries := slices.Contains(h.place, nodeOf(o))
		if isOfHarm := isOfSeries || h.kind == account.Stopped; !isOfHarm || r.rowOf(o).Path != h.path {
			continue
		}
		begins = begins || failedOrHung(o) && isNear(o.Invoked.T, h.from, startMargin)
		ends = ends || isNear(o.Completed.T, h.to, rounding)
		if h.kind == account.Slow {
			isInside := h.from-rounding <= o.Invoked.T && o.Completed.T <= h.to+rounding
			hasLength = hasLength || isInside && isNear(o.Completed.T-o.Invoked.T, h.length, roundingOf(h.length))
		}
	}
	if h.kind != account.Slow {
		margin := roundingOf(h.length) + 2*rounding
		if toTheEnd { // nobody may have called in the last seconds
			margin += facts.LongOutage
		}
		hasLength = isNear(max(h.to-h.from, 2*rounding), h.length, margin)
	}
	assert.True(t, begins && (ends || toTheEnd) && hasLength, "%v %v %v: %s", begins, ends, hasLength, h.text)
}

func nodeOf(o model.Operation) string { return cmp.Or(o.Completed.Node, o.Invoked.Node) }

func failedOrHung(o model.Operation) bool {
	return !succeeded(o) || o.Completed.T-o.Invoked.T >= time.Second
}

// onePoll is how far two readings of the same lists may differ.
const onePoll = 1500 * time.Millisecond

var kindsOfFlaws = map[facts.Flaw]string{
	facts.FlawMissing: "missing", facts.FlawUnhealthy: "unhealthy", facts.FlawLingering: "dead", facts.FlawDead: "dead",
	facts.FlawOutdated: "stale",
}

// recountLists checks the harms to lists and the flaws in a table, and that a harm has each long stretch.
func (r *records) recountLists(t *testing.T, harms []saidHarm, table *account.Table) {
	stretches := r.stretches()
	check := func(h saidHarm) {
		hasLength := false
		instances := map[namedInstance]bool{}
		for _, s := range stretches {
			if s.isIn(h) {
				// muster divides the old values of an ephemeral instance by the first change that they lack.
				isPart := s.isUnsure && h.length < s.to-s.from
				hasLength = hasLength || isPart || (s.to-s.from-h.length).Abs() <= onePoll
				instances[s.id] = true
			}
		}
		assert.LessOrEqual(t, h.counts["instance"], len(instances), h.text)
		assert.True(t, hasLength, "no stretch of %v at %v: %s", h.length, h.place, h.text)
	}
	ofLists := slices.DeleteFunc(slices.Clone(harms), func(h saidHarm) bool {
		return !slices.Contains(account.Flaws, h.kind)
	})
	for _, h := range ofLists {
		check(h)
	}
	for _, c := range table.Columns() {
		for _, cell := range c.Cells {
			if f := cell.Flawed; f != nil {
				h := saidHarm{text: "a cell", kind: f.Flaw, place: c.Nodes, length: f.Whole, from: c.From, to: c.To}
				h.counts = map[string]int{"instance": f.Instances}
				check(h)
			}
		}
	}
	certain := map[string]map[namedInstance]bool{}
	for _, s := range stretches {
		if min(s.to-s.from, s.behind) <= r.Bounds.Sync+onePoll || s.isUnsure {
			continue
		}
		around := slices.DeleteFunc(slices.Clone(ofLists), func(h saidHarm) bool { return !s.isIn(h) })
		assert.True(t, slices.ContainsFunc(around, func(h saidHarm) bool { return h.length >= s.to-s.from-onePoll }),
			"no harm says that %s was %s at %s from %v to %v", s.id.key, kindsOfFlaws[s.how], s.holder, s.from, s.to)
		if len(around) == 1 {
			if certain[around[0].text] == nil {
				certain[around[0].text] = map[namedInstance]bool{}
			}
			certain[around[0].text][s.id] = true
		}
	}
	for _, h := range ofLists {
		assert.GreaterOrEqual(t, h.counts["instance"], len(certain[h.text]), h.text)
	}
}

func (s wrongStretch) isIn(h saidHarm) bool {
	isThere := slices.Contains(h.place, s.holder) || strings.Contains(h.place[0], " subscriber")
	return isThere && kindsOfFlaws[s.how] == h.kind && h.from-rounding <= s.to && s.from <= h.to+rounding
}
