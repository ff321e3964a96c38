package stores

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
)

var keyNames = [...]string{"a", "b"}

// content holds the value of each key, or "".
type content [len(keyNames)]string

// event is a recorded operation as the oracle sees it. The oracle shares no code with the checker.
type event struct {
	client   string
	call     model.Call
	from, to time.Duration
	key      int
	// value is what it writes, and old what a swap expects.
	value, old string
	// seen is the answer of a get or a range. matched is set if a swap succeeded, or a delete found its key.
	seen    content
	matched bool
}

// apply returns the content after an event, and whether its answer fits. A range is compared only at some keys.
func (e event) apply(c content, keys []int) (_ content, fits bool) {
	isOpen := e.to == facts.Never
	switch e.call {
	case model.Get:
		return c, c[e.key] == e.seen[e.key]
	case model.Range:
		return c, !slices.ContainsFunc(keys, func(key int) bool { return c[key] != e.seen[key] })
	case model.Delete:
		fits = isOpen || e.matched == (c[e.key] != "")
	case model.Swap:
		if fits = isOpen || e.matched == (c[e.key] == e.old); c[e.key] != e.old {
			return c, fits
		}
	default:
		fits = true
	}
	c[e.key] = e.value
	return c, fits
}

// hasOrder tries every order of the events on some keys.
func hasOrder(events []event, keys ...int) bool {
	events = slices.DeleteFunc(slices.Clone(events), func(e event) bool {
		return e.call != model.Range && !slices.Contains(keys, e.key)
	})
	type state struct {
		done uint64
		content
	}
	tried := map[state]bool{}
	var extend func(state) bool
	extend = func(s state) bool {
		deadline := facts.Never
		for i, e := range events {
			if s.done&(1<<i) == 0 {
				deadline = min(deadline, e.to)
			}
		}
		if deadline == facts.Never || tried[s] {
			return deadline == facts.Never
		}
		tried[s] = true
		for i, e := range events {
			next, fits := e.apply(s.content, keys)
			if fits && s.done&(1<<i) == 0 && e.from <= deadline && extend(state{s.done | 1<<i, next}) {
				return true
			}
		}
		return false
	}
	return extend(state{})
}

// eventsAt returns the events as they were known at a time. A swap that failed later has written nothing.
func eventsAt(events []event, moment time.Duration) (known []event) {
	for _, e := range events {
		isRefused := e.call == model.Swap && !e.matched && e.to != facts.Never
		writes := e.call != model.Get && e.call != model.Range && !isRefused
		if e.to <= moment {
			known = append(known, e)
		} else if writes && e.from <= moment {
			e.to = facts.Never
			known = append(known, e)
		}
	}
	return known
}

// damagedHistory returns a history without revisions, in which some answers are those of another moment.
func damagedHistory(random *rand.Rand) (h model.History, events []event) {
	const step = 100 * time.Millisecond
	contents := []content{{}}
	calls := []model.Call{model.Put, model.Put, model.Get, model.Range, model.Range, model.Delete, model.Swap}
	for i := range 14 {
		now := time.Duration(i+10) * step
		width := func() time.Duration {
			return time.Duration(random.IntN(3)*random.IntN(3))*step + time.Duration(i+1)*3*time.Millisecond
		}
		e := event{
			client: fmt.Sprint("c", i), call: calls[random.IntN(len(calls))], from: now - width(), to: now + width(),
			key: random.IntN(len(keyNames)), value: fmt.Sprint("v", i),
		}
		current := contents[len(contents)-1]
		e.seen = current
		if random.IntN(4) == 0 {
			e.seen[e.key] = contents[random.IntN(len(contents))][e.key]
		}
		e.old = contents[max(0, len(contents)-1-random.IntN(2))][e.key]
		e.matched = e.seen[e.key] == e.old
		if e.call == model.Delete {
			e.value = ""
			e.matched = e.seen[e.key] != ""
		}
		if e.call != model.Get && e.call != model.Range && random.IntN(4) == 0 {
			e.to = facts.Never
		}
		if next, _ := e.apply(current, nil); e.to != facts.Never || random.IntN(2) == 0 {
			contents = append(contents, next)
		}
		events = append(events, e)
		h.Records = append(h.Records, e.records()...)
	}
	slices.SortFunc(h.Records, func(a, b model.Record) int { return int(a.T - b.T) })
	return h, events
}

func (e event) records() []model.Record {
	asked, result := kv.Data{Key: keyNames[e.key], Value: e.value}, kv.Data{}
	invoked := model.Record{T: e.from, Client: e.client, Op: 1, Phase: model.Invoke, Call: e.call, Data: &asked}
	answer := model.Record{T: e.to, Client: e.client, Op: 1, Phase: model.OK, Call: e.call, Data: &result}
	switch e.call {
	case model.Get, model.Range:
		asked.Value = ""
		for key, value := range e.seen {
			isAsked := e.call == model.Range || key == e.key
			if isAsked && value != "" {
				result.Entries = append(result.Entries, kv.Entry{Key: keyNames[key], Value: value})
			}
		}
		if e.call == model.Range {
			asked.Key = ""
		}
	case model.Delete:
		if result.Found = e.matched; !e.matched {
			result.Current = 1
		}
	case model.Swap:
		asked.Old = &e.old
		if result.Mismatch = !e.matched; !e.matched {
			answer.Phase = model.Fail
		}
	}
	if e.to == facts.Never {
		return []model.Record{invoked}
	}
	return []model.Record{invoked, answer}
}

var (
	namesKey       = regexp.MustCompile(`(?:from|to|of|that) ([ab])\b`)
	namesShownPut  = regexp.MustCompile(`also shows the \w+ of (v\d+) to`)
	namesCondition = regexp.MustCompile(`which expects|found|response|read`)
)

func TestEvidenceIsTrueOfTheRecordedHistory(t *testing.T) {
	conflicts := 0
	for seed := range uint64(2000) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h, events := damagedHistory(rand.New(rand.NewPCG(seed, 1)))
			result := Linearizable(t.Context(), history.Input{History: h}.Indexed())
			if result.Outcome == verdict.Violated {
				require.False(t, hasOrder(events, 0, 1), "%v %v", result, result.Evidence)
			}
			for _, e := range result.Evidence {
				if e.Conflict == nil {
					continue
				}
				conflicts++
				key := slices.Index(keyNames[:], namesKey.FindStringSubmatch(e.Text)[1])
				require.False(t, hasOrder(eventsAt(events, e.T), 0, 1), e.Text)
				// The search lets an unanswered swap explain more than its condition allows.
				isOpenSwap := func(e event) bool { return e.call == model.Swap && e.to == facts.Never }
				if !slices.ContainsFunc(events, isOpenSwap) {
					require.True(t, hasOrder(eventsAt(events, e.T-1), key), "an earlier answer is wrong: %s", e.Text)
				}
				requireTrueConflict(t, e, eventsAt(events, e.T), key)
			}
		})
	}
	require.Greater(t, conflicts, 300)
}

// requireTrueConflict checks that the operations have their recorded times, and no order by what their texts say. Nor
// may the other writes of their key explain them.
func requireTrueConflict(t *testing.T, e verdict.Evidence, events []event, key int) {
	var named []event
	for _, o := range e.Conflict.Operations {
		recorded := events[slices.IndexFunc(events, func(e event) bool { return e.client == o.Client })]
		require.Contains(t, o.When, facts.Between(recorded.from, recorded.to))
		require.Equal(t, int64(recorded.from), o.From, o)
		require.Equal(t, o.Client == e.Client, o.Culprit, o)
		if shown := namesShownPut.FindStringSubmatch(o.Text); shown != nil {
			require.Contains(t, recorded.seen, shown[1])
			recorded.from = events[slices.IndexFunc(events, func(e event) bool { return e.value == shown[1] })].from
		}
		if !namesCondition.MatchString(o.Text) {
			recorded.call = model.Put
		}
		named = append(named, recorded)
	}
	if e.Conflict.Omitted > 0 {
		return
	}
	require.False(t, hasOrder(named, key), "%+v", e.Conflict)
	for _, other := range events {
		isNamed := slices.ContainsFunc(named, func(n event) bool { return n.client == other.client })
		if !isNamed && other.call == model.Put {
			named = append(named, other)
		}
	}
	require.False(t, hasOrder(named, key), "%+v", e.Conflict)
}
