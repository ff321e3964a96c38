package measure

import (
	"slices"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model/words"
)

// This file finds the objectives that look met only because nobody tried: a zone lacks clients, or a fault a death.

// evidenceFunc says what a run lacks to show that an impact is low.
type evidenceFunc func(history.Input, *verdict.Impact) conclude.Doubt

// zonesWithout returns the zones that count for an impact and have none of some clients.
func zonesWithout(in history.Input, i *verdict.Impact, clients []string) []string {
	p := placesOf(in)
	var zones []string
	for _, node := range in.FirstMembers() {
		if zone := p.zoneOf(node); zone != "" && p.counts(node, i) {
			zones = append(zones, zone)
		}
	}
	return slices.DeleteFunc(words.SortedNames(zones), func(zone string) bool {
		return slices.ContainsFunc(clients, func(client string) bool { return p.zoneOf(client) == zone })
	})
}

func lacksClients(zones []string, noun string) conclude.Doubt {
	if len(zones) == 0 {
		return conclude.Doubt{}
	}
	return conclude.Doubtf(verdict.CauseNothingToJudge, "no client in %s made a %s; to decide it, give each zone such "+
		"clients in load.zones, or limit the objective with zone_objectives", words.ListOf(zones), noun)
}

// callersInEachZone requires that each zone has made calls on every path on which some kinds of calls were made. An
// impact of one zone needs only that zone's own paths.
func callersInEachZone(kinds ...facts.Kind) evidenceFunc {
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
			if zones := zonesWithout(in, i, callers); len(callers) > 0 && len(zones) > 0 {
				return lacksClients(zones, nounOf(row))
			}
		}
		return conclude.Doubt{}
	}
}

// receiversInEachZone requires that a client in each zone has looked up or subscribed to an ephemeral service.
func receiversInEachZone(in history.Input, i *verdict.Impact) conclude.Doubt {
	if in.HasApplications() {
		return conclude.Doubt{}
	}
	var receivers []string
	for _, v := range in.Record(true).Views {
		if v.Received() {
			receivers = append(receivers, v.Client)
		}
	}
	return lacksClients(zonesWithout(in, i, receivers), "look-up or a subscription")
}

// deathsInEachFault requires a client that died during each fault, or was still listed when it began. A cut needs one
// in each zone that has ephemeral instances. The deaths of applications are themselves steps of the plan.
func deathsInEachFault(in history.Input, _ *verdict.Impact) conclude.Doubt {
	const advice = "to decide it, leave out load.silences and raise load.ephemeral_clients, or add a silence"
	lists, p := Followed(in), placesOf(in)
	if in.HasApplications() || lists.ServersDown > 0 && len(lists.Owners) == 0 {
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
