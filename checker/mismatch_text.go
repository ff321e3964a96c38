package checker

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"muster/internal/base/words"
	"muster/model"
)

// This file describes mismatches, as the evidence of verdicts. Each text follows the name of the viewer.

// lists says what the list shows of the instance.
func (c *check) lists() string { return listsAs(c.id.Key, look(c.view, c.id.Key)) }

// lastRemoval returns the last deregistration that the list must know, or nil.
func (c *check) lastRemoval() (last *action) {
	writes, _ := c.published.possible(c.read)
	for _, w := range writes {
		if w.Call == model.Deregister && w.Acknowledged() {
			last = w
		}
	}
	return last
}

func mistimedText(s situation, found mismatch, _ *reader) string {
	age, state := s.promises.RemovedAfter, "gone"
	if found&(sickened|stillHealthy) != 0 {
		age, state = s.promises.UnhealthyAfter, "unhealthy"
	}
	why := fmt.Sprintf("its last heartbeat rules that out until %s",
		words.Seconds(s.soonest(s.allowed.heard.From, age)))
	switch {
	case found&tooSoon == 0:
		why = fmt.Sprintf("its last sign of life was at %s and it must be %s by %s",
			words.Seconds(cmp.Or(lastSign(s.actions, s.Answered), &s.actions[0]).Returned), state,
			words.Seconds(s.latest(s.allowed.heard.To, age+s.promises.ExpirySlack)))
	case s.sign.Invoked > s.Asked:
		why = "its heartbeats were acknowledged until " + words.Seconds(s.sign.Returned)
	}
	return fmt.Sprintf("%s at %s, although %s", s.lists(), words.Seconds(s.Answered), why)
}

func miswrittenText(s situation, found mismatch, _ *reader) string {
	key, writes := s.id.Key, s.allowed.writes
	describe := func(verb string, a *action) string {
		text := look(view{Listed: []model.Instance{a.Instance}}, key)
		return fmt.Sprintf("%s %s %s at %s", a.Client, verb, text, words.Seconds(a.Returned))
	}
	why := []string{"nobody had registered it yet"}
	switch off := s.lastRemoval(); {
	case s.second != nil:
		return fmt.Sprintf("lists %s twice", key)
	case found&(missing|lingering|miswritten) != 0 && len(writes) > 0:
		why[0] = describe("wrote", writes[0])
		if s.allowed.overrides[0] != nil {
			why = append(why, describe("overrode it with", s.allowed.overrides[0]))
		}
	case found&lingering != 0 && off != nil:
		why[0] = fmt.Sprintf("%s deregistered it at %s", off.Client, words.Seconds(off.Returned))
	case found&lingering != 0:
	case s.shown.Healthy:
		return fmt.Sprintf("lists %s as healthy, but it is unhealthy and the protect threshold is not reached", key)
	case s.Filter.HealthyOnly:
		return fmt.Sprintf("lists %s as unhealthy, although only healthy instances were requested", key)
	case found&sickened != 0:
		return fmt.Sprintf("lists %s as unhealthy, but its client is alive", key)
	default:
		return fmt.Sprintf("lists %s as unhealthy, but the protect threshold is reached", key)
	}
	return fmt.Sprintf("%s%s, but %s", s.lists(), filterText(s.Filter), strings.Join(why, ", and "))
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
func signText(actions []action, before time.Duration) string {
	sign := lastSign(actions, before)
	if sign == nil {
		return "no sign of life"
	}
	return fmt.Sprintf("%s's last %s, at %s, was %s",
		sign.Client, words.Nouns[sign.Call], words.Seconds(sign.Invoked), outcomeOf(*sign))
}

func lostText(s situation, _ mismatch, _ *reader) string {
	return s.lists() + ", although its client is alive: " + signText(s.actions, s.Asked)
}

func ghostText(s situation, found mismatch, _ *reader) string {
	why := signText(s.actions, s.Asked)
	switch off := s.lastRemoval(); {
	case len(s.actions) == 0:
		why = "no client of this run ever registered it"
	case found&lingering != 0 && off == nil:
		why = "no client had registered it yet"
	case found&lingering != 0:
		why = fmt.Sprintf("its deregistration by %s was acknowledged at %s", off.Client, words.Seconds(off.Returned))
	}
	return fmt.Sprintf("lists %s: %s", s.id.Key, why)
}

func unkeptText(s situation, _ mismatch, _ *reader) string {
	return fmt.Sprintf("%s, although it acknowledged a heartbeat for it %s earlier", s.lists(),
		words.Seconds(s.Answered-min(s.ownLease().heard.From, sentAt(lastSign(s.actions, s.Asked-1)))))
}

func unspreadText(s situation, _ mismatch, _ *reader) string {
	return fmt.Sprintf("%s, %s after %s acknowledged its %s", s.lists(),
		words.Seconds(s.Asked-s.write.Returned), s.write.Node, words.Nouns[s.write.Call])
}
