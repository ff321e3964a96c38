package measure

import (
	"slices"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// This file finds the objectives that look met only because nobody tried: a side lacks clients, or a fault a death.

// evidenceFunc says what a run lacks to show that an impact is low.
type evidenceFunc func(history.Input, *verdict.Impact) conclude.Doubt

// lacksClients reports a side that counts for an impact, and has none of some clients. noun is what they did.
func lacksClients(in history.Input, i *verdict.Impact, clients []string, noun string) conclude.Doubt {
	p := placesOf(in)
	_, ownZone := i.Name.Split()
	hasClients := map[string]bool{}
	for _, client := range clients {
		hasClients[p.sides[p.machines[client].Name]] = true
	}
	for _, node := range in.FirstMembers() {
		machine, isKnown := p.beside[node]
		isSide := ownZone != "" || isGivenClients(in, p.zoneOf(node))
		if isKnown && isSide && p.counts(node, i) && !hasClients[p.sides[machine]] && !in.HasApplications() {
			return conclude.Doubtf(verdict.CauseNothingToJudge, "no client %s made a %s; to decide it, give each "+
				"side such clients, or limit the objective with zone_objectives", p.clientsOf(machine), noun)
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
	return func(in history.Input, i *verdict.Impact) conclude.Doubt {
		byKind := callsByKind(in, i, kinds)
		for _, row := range account.Rows {
			var callers []string
			for kind, calls := range byKind {
				for _, o := range calls {
					if in.Design().RowOfKind(kind) == row {
						callers = append(callers, o.Invoked.Client)
					}
				}
			}
			if why := lacksClients(in, i, callers, nounOf(row)); len(callers) > 0 && why.Exists() {
				return why
			}
		}
		return conclude.Doubt{}
	}
}

// receiversOnEachSide requires that a client on each side has looked up or subscribed to an ephemeral service.
func receiversOnEachSide(in history.Input, i *verdict.Impact) conclude.Doubt {
	var receivers []string
	for _, v := range in.Record(true).Views {
		if v.Received() {
			receivers = append(receivers, v.Client)
		}
	}
	return lacksClients(in, i, receivers, "look-up or a subscription")
}

// deathsInEachFault requires a client that died during each fault, or was still listed when it began. A cut needs one
// in each zone that has ephemeral instances. The deaths of applications are themselves steps of the plan.
func deathsInEachFault(in history.Input, _ *verdict.Impact) conclude.Doubt {
	const advice = "to decide it, add such a death to load.silences, or raise load.ephemeral_clients without that field"
	lists, p := Followed(in), placesOf(in)
	onlyServersDie := lists.ServersDown > 0 && len(lists.Owners) == 0
	if in.HasApplications() || onlyServersDie {
		return conclude.Doubt{}
	}
	if len(lists.Deaths)+lists.ServersDown == 0 {
		return conclude.Doubtf(verdict.CauseNothingToJudge, "no client died while it was online; %s", advice)
	}
	var ownerZones []string
	for _, owner := range lists.Owners {
		ownerZones = append(ownerZones, p.zoneOf(owner))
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
				hasDeath[p.zoneOf(death.Client)] = true
			}
		}
		for _, l := range lists.Lapses {
			if l.Flaw == facts.FlawDead && l.Span.Holds(during.From) {
				hasDeath[p.zoneOf(lists.Owners[l.ID])] = true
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
