package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// HasObjectives reports whether the scenario limits any figure, in any zone.
func (s Scenario) HasObjectives() bool { return s.loosestObjectives() != measure.Objectives{} }

// loosestObjectives returns the highest limit on each figure.
func (s Scenario) loosestObjectives() measure.Objectives {
	all := s.Objectives
	for _, zone := range s.ZoneObjectives {
		all = all.Loosened(zone.Limits)
	}
	return all
}

// WithOnlyObjective returns the scenario without all objectives but the named one, which it need not have.
func (s Scenario) WithOnlyObjective(name verdict.Property) Scenario {
	figure, zone := name.Split()
	ofZones := s.ZoneObjectives
	s.Objectives = s.Objectives.Only(name)
	s.ZoneObjectives = nil
	for _, o := range ofZones {
		if o.Zone == zone {
			s.ZoneObjectives = []measure.ZoneObjectives{{Zone: zone, Limits: o.Limits.Only(figure)}}
		}
	}
	return s
}

// objectiveProblems returns what is wrong with the limits.
func (s Scenario) objectiveProblems() (wrong []problem) {
	check := func(path string, limits measure.Objectives, zone string) {
		for _, objective := range membersOf(reflect.ValueOf(limits)) {
			switch key, limit := strings.Trim(objective.key, `"`), objective.value.Elem(); {
			case limit.Int() < 0:
				wrong = append(wrong, problem{path + key, fmt.Errorf("%s must be 0 or more, got %v", key, limit)})
			case zone == measure.Subscribers && !slices.Contains(measure.OfLists, verdict.Property(key)):
				wrong = append(wrong, problem{path + key,
					fmt.Errorf("%s is no figure of lists, so subscribers do not have it; move it to objectives", key)})
			case zone != "" && slices.Contains(measure.OfWholeCluster, verdict.Property(key)):
				wrong = append(wrong, problem{path + key,
					fmt.Errorf("%s is a figure of the whole cluster; move it to objectives", key)})
			}
		}
	}
	check("objectives.", s.Objectives, "")
	for i, zone := range s.ZoneObjectives {
		check(fmt.Sprintf("zone_objectives[%d].limits.", i), zone.Limits, zone.Zone)
	}
	if len(s.ZoneObjectives) > 0 && s.Applications.Any() {
		wrong = append(wrong, problem{"zone_objectives",
			errors.New("applications belong to no zone; move these limits to objectives")})
	}
	return wrong
}

// death is the moment at which a client is to die, and the nodes at which it may have begun. With none, any will do.
type death struct {
	at    time.Duration
	nodes []int
	// isFlexible is set if a client of another node serves too.
	isFlexible bool
}

// wantedDeaths returns the deaths that the objectives on dead instances need: one during each fault, and for a cut one
// in each zone. The client of a stopped node is preferred, because only that node could notice its death.
func (s Scenario) wantedDeaths() (all []death) {
	var postponed time.Duration
	undoneAt := s.undoTimes()
	for i, step := range s.Plan {
		kind := step.Fault.Kind
		if s.Cluster.AsNacos && step.Postpones && kind.Has(run.Boots) {
			postponed += facts.NacosRestart
		}
		if kind.Ends() || kind.Harmless() {
			continue
		}
		d := death{at: cmp.Or(step.At, 2*warmUp) + postponed, isFlexible: true}
		until, stays := undoneAt(i)
		isLong := stays || until > step.At+2*time.Second
		if kind.Lasts() && isLong {
			d.at += time.Second
		}
		if zones := s.LoadWithZones().Zones; kind.Cuts() && len(zones) > 0 {
			for _, zone := range zones {
				all = append(all, death{at: d.at, nodes: zone.Nodes})
			}
			continue
		}
		for _, role := range s.Cluster.nodeRoles(step.Fault.On) {
			d.nodes = append(d.nodes, role.number(nodePrefix)-1)
		}
		all = append(all, d)
	}
	if len(all) == 0 {
		return []death{{at: 2 * warmUp, isFlexible: true}}
	}
	return all
}

// neededDeaths counts the clients that die for the objectives.
func (s Scenario) neededDeaths() int {
	if !s.open.deaths {
		return 0
	}
	return min(len(s.wantedDeaths()), model.MaxClients/2)
}

// deaths returns a silence for each of wantedDeaths, as far as there are clients. Those that the plan names stay alive,
// and so do the last of each zone.
func (s Scenario) deaths() (silences []model.Silence) {
	load := s.LoadWithZones()
	if s.Cluster.Nodes < 1 || load.EphemeralServices < 1 {
		return nil
	}
	load.PersistentClients = 0
	homes := load.Place(s.Cluster.Nodes).Ephemeral
	s.Load.Silences = nil // those of an earlier call, whose clients may die again
	spared, _ := s.namedClients()
	living := map[string]int{}
	zoneOf := func(client int) string { return s.Cluster.ZoneOf(run.Machine{Name: NodeName(homes[client] + 1)}) }
	var candidates []int
	for client := range homes {
		if living[zoneOf(client)]++; client >= spared {
			candidates = append(candidates, client)
		}
	}
	for _, d := range s.wantedDeaths() {
		mayDie := func(client int) bool { return living[zoneOf(client)] > 1 }
		at := slices.IndexFunc(candidates, func(c int) bool { return mayDie(c) && slices.Contains(d.nodes, homes[c]) })
		if at < 0 && d.isFlexible {
			at = slices.IndexFunc(candidates, mayDie)
		}
		if at >= 0 {
			silences = append(silences, model.Silence{Client: candidates[at] + 1, From: d.at})
			living[zoneOf(candidates[at])]--
			candidates = slices.Delete(candidates, at, at+1)
		}
	}
	return silences
}
