package linear

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// event is a recorded operation as the oracle sees it. The oracle shares no code with the checker.
type event struct {
	client   string
	op       int64
	from, to time.Duration
	// A write gives an IP address a version, or "" to deregister it. A list has the version of each listed address.
	ip, version string
	list        map[string]string
}

// hasOrder tries every order of some events. Lists are compared only at the given addresses.
func hasOrder(events []event, ips ...string) bool {
	tried := map[string]bool{}
	var extend func(done uint64, state map[string]string) bool
	extend = func(done uint64, state map[string]string) bool {
		deadline := facts.Never
		for i, e := range events {
			if done&(1<<i) == 0 {
				deadline = min(deadline, e.to)
			}
		}
		if deadline == facts.Never || tried[fmt.Sprint(done, state)] {
			return deadline == facts.Never
		}
		tried[fmt.Sprint(done, state)] = true
		for i, e := range events {
			differs := func(ip string) bool { return e.list != nil && e.list[ip] != state[ip] }
			if done&(1<<i) != 0 || e.from > deadline || slices.ContainsFunc(ips, differs) {
				continue
			}
			next := maps.Clone(state)
			next[e.ip] = e.version
			if extend(done|1<<i, next) {
				return true
			}
		}
		return false
	}
	return extend(0, map[string]string{})
}

// damagedHistory returns a history with few versions, retries of unknown outcome, and some lists of another moment.
func damagedHistory(random *rand.Rand, ips []string) (h model.History, events []event) {
	const tick = 10 * time.Millisecond
	states := []map[string]string{{}}
	for i := range 14 {
		// No two times are equal, and all show in three decimals.
		now := time.Duration(i+10) * 10 * tick
		width := func() time.Duration { return time.Duration(random.IntN(3)*random.IntN(3)) * 10 * tick }
		jitter := time.Duration(i+1) * 3 * time.Millisecond
		e := event{client: fmt.Sprint("c", i), op: 1, from: now - width() - jitter, to: now + width() + jitter}
		state := states[len(states)-1]
		if random.IntN(2) == 0 {
			e.list = state
			if random.IntN(4) == 0 {
				e.list = maps.Clone(states[random.IntN(len(states))])
			}
			if random.IntN(30) == 0 {
				e.list = map[string]string{ips[0]: "3"}
			}
		} else {
			e.ip = ips[random.IntN(len(ips))]
			e.version = []string{"", "1", "2", "3"}[random.IntN(4)]
			isUnknown := random.IntN(3) == 0
			if isUnknown {
				e.to = facts.Never
			}
			if !isUnknown || random.IntN(3) > 0 {
				state = maps.Clone(state)
				state[e.ip] = e.version
				states = append(states, state)
			}
		}
		events = append(events, e)
		h.Records = append(h.Records, e.records()...)
	}
	slices.SortFunc(h.Records, func(a, b model.Record) int { return int(a.T - b.T) })
	return h, events
}

func (e event) records() []model.Record {
	at := func(ip, version string) model.Instance {
		instance := versioned(0, version)
		instance.IP = ip
		return instance
	}
	invoked := model.Record{
		T: e.from, Client: e.client, Op: e.op, Phase: model.Invoke, Node: "n1", Call: model.Register,
		Service: model.Service{Namespace: "public", Group: "g", Name: "s"},
	}
	if e.list != nil {
		invoked.Call = model.Query
		invoked.Read = model.ReadLinearizable
	} else if invoked.Instance = new(at(e.ip, e.version)); e.version == "" {
		invoked.Call = model.Deregister
	}
	if e.to == facts.Never {
		return []model.Record{invoked}
	}
	answer := invoked
	answer.T = e.to
	answer.Phase = model.OK
	for _, ip := range slices.Sorted(maps.Keys(e.list)) {
		if e.list[ip] != "" {
			answer.Instances = append(answer.Instances, at(ip, e.list[ip]))
		}
	}
	return []model.Record{invoked, answer}
}

// withLists returns all writes, and the lists that a test accepts.
func withLists(events []event, accepts func(event) bool) []event {
	return slices.DeleteFunc(slices.Clone(events), func(e event) bool { return e.list != nil && !accepts(e) })
}

var (
	namesReplacement = regexp.MustCompile(`but (\w+) .* by (c\d+) must have taken effect by (.* s), (.* s) before`)
	namesAddress     = regexp.MustCompile(`10\.0\.0\.\d`)
	namesPrecedence  = regexp.MustCompile(`([A-H]) before ([A-H])`)
	namesCount       = regexp.MustCompile(`no order explains (?:at least )?(\d+) list`)
)

func TestEvidenceIsTrueOfTheRecordedHistory(t *testing.T) {
	kinds := map[string]int{}
	for seed := range uint64(1000) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 4))
			ips := []string{"10.0.0.1", "10.0.0.2"}[:1+random.IntN(2)]
			h, events := damagedHistory(random, ips)
			result := Linearizable(t.Context(), history.Input{History: h}.Indexed())
			if result.Cause == verdict.CauseNothingToJudge {
				return
			}
			require.Equal(t, hasOrder(events, ips...), result.Outcome == verdict.Holds, result)
			if result.Outcome == verdict.Holds {
				return
			}
			isWrongAlone := func(list event) bool {
				alone := withLists(events, func(e event) bool { return e.client == list.client })
				return slices.ContainsFunc(ips, func(ip string) bool { return !hasOrder(alone, ip) })
			}
			writes := withLists(events, func(event) bool { return false })
			wrongAlone := len(withLists(events, isWrongAlone)) - len(writes)
			count, _ := strconv.Atoi(namesCount.FindStringSubmatch(result.Reason)[1])
			require.LessOrEqual(t, count, wrongAlone+1, result.Reason)
			for _, e := range result.Evidence {
				kinds[requireTrueText(t, e, events, ips, isWrongAlone)]++
				if e.Conflict != nil {
					requireTrueConflict(t, e, events, ips)
				}
			}
		})
	}
	for _, kind := range []string{"unwritten", "replaced", "unexplained"} {
		require.Greater(t, kinds[kind], 20, kind)
	}
}

func eventOf(events []event, client string) event {
	return events[slices.IndexFunc(events, func(e event) bool { return e.client == client })]
}

// requireTrueText checks the sentence of a piece of evidence, and returns its kind.
func requireTrueText(t *testing.T, e verdict.Evidence, events []event, ips []string, isWrong func(event) bool) string {
	list := eventOf(events, e.Client)
	require.Contains(t, e.Text, facts.Between(list.from, list.to))
	ip := namesAddress.FindString(e.Text)
	wroteIt := func(w event) bool { return w.ip == ip && w.version == list.list[ip] && w.from <= list.to }
	if strings.Contains(e.Text, "nobody had written") {
		require.False(t, slices.ContainsFunc(events, wroteIt), e.Text)
		return "unwritten"
	}
	if named := namesReplacement.FindStringSubmatch(e.Text); named != nil {
		write := eventOf(events, named[2])
		require.True(t, isWrong(list), e.Text)
		require.Equal(t, strings.Contains(e.Text, "is missing"), list.list[ip] == "", e.Text)
		require.Equal(t, []any{ip, named[1] == "deregister"}, []any{write.ip, write.version == ""}, e.Text)
		require.Equal(t, []string{words.Seconds(write.to), words.Seconds(list.from - write.to)}, named[3:], e.Text)
		undoes := func(w event) bool { return wroteIt(w) && w.to >= write.from }
		require.False(t, slices.ContainsFunc(events, undoes), e.Text)
		return "replaced"
	}
	if !strings.Contains(e.Text, "all instances together") {
		ips = []string{ip}
	}
	isEarlier := func(other event) bool { return other.to < list.to && !isWrong(other) }
	require.True(t, hasOrder(withLists(events, isEarlier), ips...), e.Text)
	require.False(t, hasOrder(withLists(events, func(other event) bool {
		return isEarlier(other) || other.client == list.client
	}), ips...), e.Text)
	return "unexplained"
}

// requireTrueConflict checks that the operations have their recorded times, and that no other write explains them.
func requireTrueConflict(t *testing.T, e verdict.Evidence, events []event, ips []string) {
	var named []event
	for _, o := range e.Conflict.Operations {
		recorded := eventOf(events, o.Client)
		require.Equal(t, facts.Between(recorded.from, recorded.to), o.When)
		require.Equal(t, int64(recorded.from), o.From)
		require.True(t, o.Open == (recorded.to == facts.Never) && (o.Open || o.To == int64(recorded.to)), o)
		require.Equal(t, o.Client == e.Client, o.Culprit, o)
		named = append(named, recorded)
	}
	if e.Conflict.Omitted > 0 {
		return
	}
	require.False(t, hasOrder(named, ips...), e.Orders)
	require.False(t, hasOrder(withLists(events, func(list event) bool {
		return slices.ContainsFunc(named, func(n event) bool { return n.client == list.client })
	}), ips...), e.Orders)
	for _, pair := range namesPrecedence.FindAllStringSubmatch(e.Orders, -1) {
		require.Less(t, named[pair[1][0]-'A'].to, named[pair[2][0]-'A'].from, e.Orders)
	}
}

// Narrowing moves both unknown writes past the stale list, and so past the correct one.
func TestAStaleListDoesNotAccuseAnEarlierCorrectOne(t *testing.T) {
	const s, ip = time.Second, "10.0.0.1"
	var h model.History
	for _, e := range []event{
		{client: "p1", op: 1, ip: ip, version: "a", from: 10 * s, to: facts.Never},
		{client: "p1", op: 2, ip: ip, version: "a", from: 11 * s, to: facts.Never},
		{client: "p2", op: 1, list: map[string]string{ip: "a"}, from: 12 * s, to: 13 * s},
		{client: "p1", op: 3, ip: ip, version: "a", from: 14 * s, to: 15 * s},
		{client: "p2", op: 2, list: map[string]string{}, from: 20 * s, to: 21 * s},
	} {
		h.Records = append(h.Records, e.records()...)
	}
	evidence := Linearizable(t.Context(), history.Input{History: h}.Indexed()).Evidence
	require.Len(t, evidence, 1)
	require.Equal(t, 21*s, evidence[0].T)
}
