package checker

import (
	"fmt"
	"slices"
	"strings"

	"muster/model"
)

// mostOrdered is how many operations are explained at most, and mostAlike how many orders are named that fail alike.
const (
	mostOrdered = 8
	mostAlike   = 3
)

// whyNoOrder names the few steps that it takes to see that there is no order, and says why each order of them fails. It
// returns "" if they are too many to follow.
func whyNoOrder(steps []step, b *budget) string {
	if steps = smallest(steps, b); len(steps) > mostOrdered || len(steps) < 2 {
		return ""
	}
	// The steps are cut down to a few instances. A list that is empty here may have had others.
	var keys, named []string
	for _, key := range keysOf(steps) {
		keys = append(keys, strings.TrimSuffix(key.String(), "#"+model.DefaultCluster))
	}
	for i, s := range steps {
		what := s.describe() + " by " + s.client
		if s.reads && len(s.listing.Keys()) == 0 {
			what += ", which lacks " + listOf(keys)
		} else if s.reads {
			what += ", which shows " + s.listing.String()
		}
		named = append(named, fmt.Sprintf("%s, %s (%s)", letter(i), what, between(s.invoked, s.returned)))
	}
	text := fmt.Sprintf("These %d operations have no order: %s.", len(steps), strings.Join(named, "; "))
	if fixed := precedences(steps); len(fixed) > 0 {
		text += " Their times put " + listOf(fixed) + "."
	}
	for _, f := range failedOrders(steps, keys) {
		if len(f.orders) > mostAlike {
			f.orders = append(f.orders[:mostAlike], counted(len(f.orders)-mostAlike, "other"))
		}
		text += fmt.Sprintf(" In an order that begins %s, %s.", strings.Join(f.orders, " or "), f.why)
	}
	return strings.ReplaceAll(text, "#"+model.DefaultCluster+" ", " ")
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

// failedOrders follows every order that the steps' times allow, up to the first list that would show something else.
// keys name the steps' instances.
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
					why = fmt.Sprintf("%s would lack %s", letter(i), listOf(keys))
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
