package measure

import (
	"slices"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/lapse"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// This file finds the objectives that look met only because nobody tried: a side lacks clients, or a fault a death.

// evidenceFunc says what a run lacks to show that an impact is low.
type evidenceFunc func(history.Input, *measurement) conclude.Doubt

// lacksClients reports a side that counts for an impact, and has none of some clients. noun is what they did.
func lacksClients(in history.Input, i *measurement, clients []string, noun string) conclude.Doubt {
	p := history.PlacesOf(in)
	_, ownZone := i.Name.Split()
	hasClients := map[string]bool{}
	for _, client := range clients {
		hasClients[p.SideOf(client)] = true
	}
	for _, node := range in.FirstMembers() {
		machine, isKnown := p.Beside[node]
		isSide := ownZone != "" || isGivenClients(in, p.ZoneOf(node))
		isCovered := isKnown && isSide && i.covers(p.ZoneOf(node), false)
		if isCovered && !hasClients[p.SideOf(machine)] && !in.HasApplications() {
			return conclude.Doubtf(verdict.CauseNothingToJudge, "no client %s made a %s; to decide it, give each "+
				"side such clients, or limit the objective with zone_objectives", p.ClientsOf(machine), noun)
		}
	}
	return conclude.Doubt{}
}

// isGivenClients reports whether the load asks for clients in a zone. One that names no zones asks for them in all.
func isGivenClients(in history.Input, zone string) bool {
	zones := reach.Of(in).Load.Zones
	isGiven := func(z model.ZoneLoad) bool { return z.Clients != model.ZoneClients{} }
	return !slices.ContainsFunc(zones, isGiven) ||
		slices.ContainsFunc(zones, func(z model.ZoneLoad) bool { return z.Name == zone && isGiven(z) })
}

// callersOnEachSide requires that each side has made calls on every path on which some kinds of calls were made. An
// impact of one zone needs only that zone's own paths.
func callersOnEachSide(kinds ...facts.Kind) evidenceFunc {
	return func(in history.Input, i *measurement) conclude.Doubt {
		for _, row := range account.Rows {
			var callers []string
			for _, kind := range kinds {
				if in.Design().RowOfKind(kind) != row {
					continue
				}
				for _, o := range i.callsOf(in, kind) {
					callers = append(callers, o.Invoked.Client)
				}
			}
			if why := lacksClients(in, i, callers, nounOf(row)); len(callers) > 0 && why.Exists() {
				return why
			}
		}
		return conclude.Doubt{}
	}
}

// receiversOnEachSide requires that a client on each side has listed or subscribed to an ephemeral service.
func receiversOnEachSide(in history.Input, i *measurement) conclude.Doubt {
	var receivers []string
	for _, v := range receivedLists(in) {
		receivers = append(receivers, v.Client)
	}
	return lacksClients(in, i, receivers, "list or a subscription")
}

// deathsInEachFault requires a client that died during each fault, or was still listed when it began. A cut needs one
// in each zone that has ephemeral instances. The deaths of applications are themselves steps of the plan.
func deathsInEachFault(in history.Input, _ *measurement) conclude.Doubt {
	const advice = "to decide it, add such a death to load.silences, or raise load.ephemeral_clients without that field"
	lists, p := lapse.OfLists(in), history.PlacesOf(in)
	onlyServersDie := lists.ServersDown > 0 && len(lists.Owners) == 0
	if in.HasApplications() || onlyServersDie {
		return conclude.Doubt{}
	}
	if len(lists.Deaths)+lists.ServersDown == 0 {
		return conclude.Doubtf(verdict.CauseNothingToJudge, "no client died while it was online; %s", advice)
	}
	var ownerZones []string
	owners := map[instance]string{} // their zones
	for id, owner := range lists.Owners {
		ownerZones = append(ownerZones, p.ZoneOf(owner))
		owners[instance{id.Service, id.Key.String()}] = p.ZoneOf(owner)
	}
	ownerZones = words.SortedNames(ownerZones)
	faults, _ := facts.FaultsByEffect(in.Plan)
	for _, fault := range faults {
		during := facts.InForce(fault)
		if during.To <= reach.Of(in).Load.WarmUp {
			continue
		}
		during.To = max(during.To, during.From+facts.Noticeable)
		hasDeath := map[string]bool{}
		for _, death := range lists.Deaths {
			if during.Holds(death.At) {
				hasDeath[p.ZoneOf(death.Client)] = true
			}
		}
		for _, l := range lists.Lapses {
			isDeath := l.Kind == account.Dead && !l.Listing.IsDeregistered && !l.Listing.IsPinned
			if isDeath && l.Span().Holds(during.From) {
				hasDeath[owners[instanceOf(l)]] = true
			}
		}
		where := ""
		spared := slices.DeleteFunc(slices.Clone(ownerZones), func(zone string) bool { return hasDeath[zone] })
		switch {
		case len(hasDeath) == 0:
		case fault.Kind.Cuts() && len(spared) > 0:
			where = " in " + words.ListOf(spared)
		default:
			continue
		}
		return conclude.Doubtf(verdict.CauseNothingToJudge, "no client%s died during the %s at %s; %s", where,
			fault.Kind, words.Tenths(fault.At), advice)
	}
	return conclude.Doubt{}
}
