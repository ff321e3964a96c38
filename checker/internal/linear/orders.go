package linear

import (
	"fmt"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// maxOrdered limits the operations in an explanation. maxPerReason limits the orders listed per reason.
const (
	maxOrdered   = 8
	maxPerReason = 3
)

// conflictOf describes a minimal set of non-linearizable steps. Its culprit is the list that was answered last.
func conflictOf(steps []step) *verdict.Conflict {
	var culprit step
	for _, s := range steps {
		if s.reads && s.returned >= culprit.returned {
			culprit = s
		}
	}
	names := instanceNames(steps)
	var all []verdict.ConflictingOperation
	for _, s := range steps {
		text := s.describe()
		if s.reads {
			text = s.readNoun() + " " + s.showsOrLacks(names)
		}
		all = append(all, verdict.ConflictingOperation{
			Client: s.client, Node: s.node, Text: strings.TrimSpace(withoutDefaultCluster(text + " ")),
			When: facts.Between(s.invoked, s.returned), From: int64(s.invoked), To: int64(s.returned),
			Open: s.returned == facts.Never, Culprit: s.id() == culprit.id(),
		})
	}
	return verdict.NewConflict(all)
}

// whyNoOrder explains why each order of a minimal set of non-linearizable steps fails. It returns "" if the set is too
// large to follow.
func whyNoOrder(steps []step) string {
	if len(steps) > maxOrdered || len(steps) < 2 {
		return ""
	}
	keys := instanceNames(steps)
	var named []string
	for i, s := range steps {
		what := s.describe() + " by " + s.client
		if s.reads {
			what += ", which " + s.showsOrLacks(keys)
		}
		named = append(named, fmt.Sprintf("%s, %s (%s)", letter(i), what, facts.Between(s.invoked, s.returned)))
	}
	text := fmt.Sprintf("These %d operations have no valid order: %s.", len(steps), strings.Join(named, "; "))
	if fixed := precedences(steps); len(fixed) > 0 {
		text += " Their timing puts " + words.ListOf(fixed) + "."
	}
	for _, f := range failedOrders(steps, keys) {
		if len(f.orders) > maxPerReason {
			f.orders = append(f.orders[:maxPerReason], words.Counted(len(f.orders)-maxPerReason, "other"))
		}
		text += fmt.Sprintf(" In any order that begins %s, %s.", strings.Join(f.orders, " or "), f.why)
	}
	return withoutDefaultCluster(text)
}

func withoutDefaultCluster(text string) string {
	return strings.ReplaceAll(text, "#"+model.DefaultCluster+" ", " ")
}

// instanceNames returns the steps' instances, without the default cluster's name.
func instanceNames(steps []step) (names []string) {
	for _, key := range keysOf(steps) {
		names = append(names, strings.TrimSuffix(key.String(), "#"+model.DefaultCluster))
	}
	return names
}

// showsOrLacks describes a list that was reduced to the named instances. If it is empty here, it may have had others.
func (s step) showsOrLacks(names []string) string {
	if len(s.listing.Keys()) == 0 {
		return "lacks " + words.ListOf(names)
	}
	return "shows " + s.listing.String()
}

func letter(i int) string { return string(rune('A' + i)) }

// precedes reports whether one step was answered before another began.
func (s step) precedes(other step) bool { return s.returned < other.invoked }

// precedences returns "A before B" for each pair whose order is fixed, and does not follow from other pairs.
func precedences(steps []step) (fixed []string) {
	for i, a := range steps {
		for j, b := range steps {
			implied := slices.ContainsFunc(steps, func(s step) bool { return a.precedes(s) && s.precedes(b) })
			if a.precedes(b) && !implied {
				fixed = append(fixed, letter(i)+" before "+letter(j))
			}
		}
	}
	return fixed
}

// failedOrder holds the beginnings of orders that fail for one reason.
type failedOrder struct {
	why    string
	orders []string
}

// failedOrders enumerates the orders that real time allows, each up to its first impossible list. keys names the steps'
// instances.
func failedOrders(steps []step, keys []string) (failed []failedOrder) {
	mayFollow := func(order string, next int) bool {
		for i, s := range steps {
			if s.precedes(steps[next]) && !strings.Contains(order, letter(i)) {
				return false
			}
		}
		return !strings.Contains(order, letter(next))
	}
	var extend func(order string, service model.PersistentService)
	extend = func(order string, service model.PersistentService) {
		for i, s := range steps {
			switch {
			case !mayFollow(order, i):
			case !s.reads:
				extend(order+letter(i), service.After(s.write))
			case service.Allows(s.listing):
				extend(order+letter(i), service)
			default:
				why := fmt.Sprintf("%s would show %s", letter(i), service)
				if service.Allows(model.Listing{}) {
					why = fmt.Sprintf("%s would lack %s", letter(i), words.ListOf(keys))
				}
				at := slices.IndexFunc(failed, func(f failedOrder) bool { return f.why == why })
				if at < 0 {
					at, failed = len(failed), append(failed, failedOrder{why: why})
				}
				failed[at].orders = append(failed[at].orders, order+letter(i))
			}
		}
	}
	extend("", model.PersistentService{})
	return failed
}
