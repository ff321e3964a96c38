package lists

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/model"
	"muster/model/words"
)

// This file describes mismatches, as the evidence of verdicts. Each text follows the name of the viewer.

// lists says what the list shows of the instance.
func lists(c *allowed.Check) string {
	return history.ListsAs(c.Instance.ID.Key, history.Look(c.List.View, c.Instance.ID.Key))
}

// lastRemoval returns the last deregistration that the list must know, or nil.
func lastRemoval(c *allowed.Check) (last *facts.Action) {
	writes, _ := c.Instance.Registrations.Possible(c.List.WriteReading)
	for _, w := range writes {
		if w.Call == model.Deregister && w.Acknowledged() {
			last = w
		}
	}
	return last
}

func mistimedText(s situation, found allowed.Mismatch, _ *reader) string {
	age, state := s.Instance.Promises.RemovedAfter, "gone"
	if found&allowed.Missing != 0 {
		age = s.Instance.MinRemovalAge
	}
	if found&(allowed.Unhealthy|allowed.StillHealthy) != 0 {
		age, state = s.Instance.Promises.UnhealthyAfter, "unhealthy"
	}
	why := fmt.Sprintf("its last heartbeat rules that out until %s",
		words.Seconds(s.Groups.Soonest(s.States.TimerStarts.From, age)))
	switch {
	case found&allowed.TooSoon == 0:
		why = fmt.Sprintf("its last sign of life was at %s and it must be %s by %s",
			words.Seconds(cmp.Or(history.LastSign(s.Instance.Actions, s.List.Answered),
				&s.Instance.Actions[0]).Returned), state,
			words.Seconds(s.Deadline(s.States, age)))
	case s.Sign.Invoked > s.List.Asked:
		why = "its heartbeats were acknowledged until " + words.Seconds(s.Sign.Returned)
	}
	return fmt.Sprintf("%s at %s, although %s", lists(s.Check), words.Seconds(s.List.Answered), why)
}

func miswrittenText(s situation, found allowed.Mismatch, _ *reader) string {
	key, writes := s.Instance.ID.Key, s.States.Writes
	describe := func(verb string, a *facts.Action) string {
		text := history.Look(facts.View{Listed: []model.Instance{a.Instance}}, key)
		return fmt.Sprintf("%s %s %s at %s", a.Client, verb, text, words.Seconds(a.Returned))
	}
	why := []string{"nobody had registered it yet"}
	switch off, offline := lastRemoval(s.Check), s.States.TakenOffline(); {
	case s.Duplicate != nil:
		return fmt.Sprintf("lists %s twice", key)
	case s.Entry != nil && offline != nil:
		why[0] = fmt.Sprintf("%s disabled it at %s", offline.Client, words.Seconds(offline.Returned))
	case found&(allowed.Missing|allowed.Lingering|allowed.Miswritten) != 0 && len(writes) > 0:
		why[0] = describe("wrote", writes[0])
		if s.States.Overrides[0] != nil {
			why = append(why, describe("overrode it with", s.States.Overrides[0]))
		}
	case found&allowed.Lingering != 0 && off != nil:
		why[0] = fmt.Sprintf("%s deregistered it at %s", off.Client, words.Seconds(off.Returned))
	case found&allowed.Lingering != 0:
	case s.Entry.Healthy:
		return fmt.Sprintf("lists %s as healthy, but it is unhealthy and the protect threshold is not reached", key)
	case s.List.Filter.HealthyOnly:
		return fmt.Sprintf("lists %s as unhealthy, although only healthy instances were requested", key)
	case found&allowed.Unhealthy != 0:
		return fmt.Sprintf("lists %s as unhealthy, but its client is alive", key)
	default:
		return fmt.Sprintf("lists %s as unhealthy, but the protect threshold is reached", key)
	}
	return fmt.Sprintf("%s%s, but %s", lists(s.Check), filterText(s.List.Filter), strings.Join(why, ", and "))
}

// filterText describes the filter of a list; "" if it has none.
func filterText(filter model.Filter) string {
	var text string
	if filter.Clusters != "" {
		text = " for the clusters " + filter.Clusters
	}
	if filter.HealthyOnly {
		text += " among the healthy instances"
	}
	return text
}

// signText describes the last sign of life of an instance before a moment.
func signText(actions []facts.Action, before time.Duration) string {
	sign := history.LastSign(actions, before)
	if sign == nil {
		return "no sign of life"
	}
	return fmt.Sprintf("%s's last %s, at %s, was %s",
		sign.Client, words.Nouns[sign.Call], words.Seconds(sign.Invoked), outcomeOf(*sign))
}

func lostText(s situation, _ allowed.Mismatch, _ *reader) string {
	return lists(s.Check) + ", although its client is alive: " + signText(s.Instance.Actions, s.List.Asked)
}

func ghostText(s situation, found allowed.Mismatch, _ *reader) string {
	why := signText(s.Instance.Actions, s.List.Asked)
	switch off := lastRemoval(s.Check); {
	case len(s.Instance.Actions) == 0:
		why = "no client of this run ever registered it"
	case found&allowed.Lingering != 0 && off == nil:
		why = "no client had registered it yet"
	case found&allowed.Lingering != 0:
		why = fmt.Sprintf("its deregistration by %s was acknowledged at %s", off.Client, words.Seconds(off.Returned))
	}
	return fmt.Sprintf("lists %s: %s", s.Instance.ID.Key, why)
}

func unkeptText(s situation, _ allowed.Mismatch, _ *reader) string {
	return fmt.Sprintf("%s, although it acknowledged a heartbeat for it %s earlier", lists(s.Check),
		words.Seconds(s.List.Answered-min(s.ownLease().TimerStarts.From,
			allowed.SentAt(history.LastSign(s.Instance.Actions, s.List.Asked-1)))))
}

func unspreadText(s situation, _ allowed.Mismatch, _ *reader) string {
	return fmt.Sprintf("%s, %s after %s acknowledged its %s", lists(s.Check),
		words.Seconds(s.List.Asked-s.write.Returned), s.write.Node, words.Nouns[s.write.Call])
}

func outcomeOf(a facts.Action) string {
	if a.Acknowledged() {
		return "acknowledged"
	}
	return "not acknowledged"
}

// undurableText describes what a list shows of a persistent instance, and what it should have shown.
func undurableText(c *allowed.Check, h allowed.Horizon) string {
	key := c.Instance.ID.Key
	switch {
	case c.Duplicate != nil:
		return fmt.Sprintf("lists %s twice", key)
	case len(c.Instance.Actions) == 0:
		return fmt.Sprintf("lists %s, which no client registered in this service", key)
	}
	shown := history.Look(c.List.View, key)
	if c.Entry != nil && c.Entry.Ephemeral {
		shown += " ephemeral"
	}
	text := fmt.Sprintf("%s at %s", history.ListsAs(key, shown), words.Seconds(c.List.Answered))
	last := c.Instance.Required(h.At)
	if last == nil {
		return text + ", which no client had written"
	}
	if override := c.States.Overrides[0]; override != nil && last.Call != model.Deregister &&
		last.Invoked < override.Invoked && override.Effective() < h.At {
		last = override
	}
	return fmt.Sprintf("%s, but %s by %s was acknowledged at %s, and %s",
		text, model.NewWrite(last.Call, last.Instance), last.Client, words.Seconds(last.Returned), h.Reason)
}
