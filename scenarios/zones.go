package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/checker/measure"
	"muster/model"
	"muster/model/run"
	"muster/model/spelling"
)

// zoneForm matches the name of a zone, which is a part of its machines' host names.
var zoneForm = regexp.MustCompile(`^[a-z][a-z0-9]*(-[a-z0-9]+)*$`)

// ClusterZone is a site of a cluster: some nodes, and the clients that contact them first.
type ClusterZone struct {
	Name string `json:"name"`
	// Nodes are the numbers of its nodes, from 1.
	Nodes []int `json:"nodes" prefix:"n"`
}

// ZoneLink gives two zones another delay than Cluster.ZoneDelay.
type ZoneLink struct {
	// Between names the two zones.
	Between []string `json:"between"`
	// Delay is added in each direction.
	Delay time.Duration `json:"delay_ns"`
}

// zonePrefix begins the role of a zone's nodes.
const zonePrefix = "zone:"

// InZone returns the role of the nodes of a ClusterZone. On a side of a fault it includes the zone's clients.
func InZone(name string) Role { return Role(zonePrefix + name) }

func (r Role) IsZone() bool { return strings.HasPrefix(string(r), zonePrefix) }

// NamesZone reports whether a fault of the plan has a role from InZone.
func (p Plan) NamesZone() bool { return p.names(Role.IsZone) }

// ZoneOf returns the name of the zone that a machine is in, or "".
func (c Cluster) ZoneOf(m run.Machine) string {
	node := cmp.Or(m.Beside, m.Name)
	for _, zone := range c.Zones {
		if slices.ContainsFunc(zone.Nodes, func(number int) bool { return NodeName(number) == node }) {
			return zone.Name
		}
	}
	return ""
}

// Delay returns the delay from one zone to another.
func (c Cluster) Delay(from, to string) time.Duration {
	if from == to {
		return 0
	}
	for _, link := range c.ZoneLinks {
		if slices.Contains(link.Between, from) && slices.Contains(link.Between, to) {
			return link.Delay
		}
	}
	return c.ZoneDelay
}

// longestDelay returns the longest delay that a link can have without any fault.
func (c Cluster) longestDelay() (longest time.Duration) {
	for _, from := range c.Zones {
		for _, to := range c.Zones {
			longest = max(longest, c.Delay(from.Name, to.Name))
		}
	}
	return longest + c.UnevenLinks
}

// LoadWithZones returns the load with an element of Zones for each of the cluster's zones, with its members.
func (s Scenario) LoadWithZones() model.Load {
	l := s.Load
	l.Zones = nil
	if len(s.Cluster.Zones) == 0 && s.HasObjectives() && slices.Contains(s.Plan.needs(), run.NeedsZones) {
		for node := range s.Cluster.Nodes { // any of them may be cut off with its clients
			l.Zones = append(l.Zones, model.ZoneLoad{Nodes: []int{node}})
		}
	}
	for _, zone := range s.Cluster.Zones {
		own := model.ZoneLoad{Name: zone.Name}
		if at := slices.IndexFunc(s.Load.Zones, func(z model.ZoneLoad) bool { return z.Name == zone.Name }); at >= 0 {
			own.Clients = s.Load.Zones[at].Clients
		}
		for _, number := range zone.Nodes {
			if 1 <= number && number <= s.Cluster.Nodes {
				own.Nodes = append(own.Nodes, number-1)
			}
		}
		l.Zones = append(l.Zones, own)
	}
	return l
}

// sumUpZones gives the load the sums of its zones' clients. It returns the fields that the file sets to other values.
// In a reproducer, the totals stand: fitting or shrinking may have changed them.
func (s *Scenario) sumUpZones(given func(field string) bool, isComplete bool) (wrong []problem) {
	l, sums := &s.Load, s.Load.InZones()
	if len(l.Zones) > 0 && sums == (model.ZoneClients{}) {
		return []problem{{"load.zones", errors.New("no zone has any clients; give some zones their numbers")}}
	}
	for _, kind := range []struct {
		key   string
		total *int
		sum   int
	}{
		{"ephemeral_clients", &l.EphemeralClients, sums.Ephemeral},
		{"persistent_clients", &l.PersistentClients, sums.Persistent},
		{"subscribers", &l.Subscribers, sums.Subscribers},
	} {
		switch {
		case kind.sum <= 0:
		case isComplete && s.Seed != nil:
		case !given("load." + kind.key):
			*kind.total = kind.sum
		case *kind.total != kind.sum:
			wrong = append(wrong, problem{"load." + kind.key, fmt.Errorf(
				"%s is %d, but load.zones has %d of them; remove this field", kind.key, *kind.total, kind.sum)})
		}
	}
	return wrong
}

// lastInZones returns the highest number of a node in a zone, or 0.
func (c Cluster) lastInZones() (last int) {
	for _, zone := range c.Zones {
		last = slices.Max(append([]int{last}, zone.Nodes...))
	}
	return last
}

// nodeRoles replaces each zone among some roles by its nodes.
func (c Cluster) nodeRoles(roles []Role) (nodes []Role) {
	for _, role := range roles {
		i := slices.IndexFunc(c.Zones, func(zone ClusterZone) bool { return InZone(zone.Name) == role })
		if i < 0 {
			nodes = append(nodes, role)
			continue
		}
		for _, number := range c.Zones[i].Nodes {
			nodes = append(nodes, Node(number))
		}
	}
	return nodes
}

// byNodes returns a fault that names nodes instead of zones.
func (c Cluster) byNodes(f Fault) Fault { return f.withTargets(c.nodeRoles) }

// zoneProblems returns what is wrong with the zones, and with the roles that name them.
func (s Scenario) zoneProblems() (wrong []problem) {
	complain := func(field, format string, arguments ...any) {
		wrong = append(wrong, problem{field, fmt.Errorf(format, arguments...)})
	}
	c, all := s.Cluster, s.Cluster.Nodes+s.Cluster.Spares
	var names []string
	home := map[int]string{}
	for i, zone := range c.Zones {
		field := fmt.Sprintf("cluster.zones[%d]", i)
		if !zoneForm.MatchString(zone.Name) || slices.Contains(names, zone.Name) {
			complain(field+".name", "a zone needs a name of its own, of lowercase letters, digits and hyphens, got %q",
				zone.Name)
		}
		names = appendNew(names, zone.Name)
		if len(zone.Nodes) == 0 {
			complain(field, "the zone %s has no nodes; list their numbers, as in nodes: [1, 2]", zone.Name)
		}
		for _, number := range zone.Nodes {
			if other, twice := home[number]; twice {
				complain(field+".nodes", "node %d is already in the zone %s", number, other)
			} else if number < 1 || number > all {
				complain(field+".nodes", "the nodes of a zone must be 1 to %d, got %d", all, number)
			}
			home[number] = zone.Name
		}
	}
	for number := 1; number <= all && len(c.Zones) > 0; number++ {
		if _, found := home[number]; !found {
			complain("cluster.zones", "node %d is in no zone; each node and spare must be in one", number)
		}
	}
	known := func(field, name string) {
		if len(names) == 0 {
			complain(field, "the zone %q needs cluster.zones", name)
		} else if !slices.Contains(names, name) && len(wrong) <= maxProblems {
			complain(field, "unknown zone %q: %s", name, spelling.Hint(name, names))
		}
	}
	if slices.Contains(names, measure.Subscribers) {
		complain("cluster.zones", "the name %q stands for all subscribers in objectives; rename the zone",
			measure.Subscribers)
	}
	if c.ZoneDelay < 0 || c.ZoneDelay > 0 && len(c.Zones) < 2 {
		complain("cluster.zone_delay", "zone_delay must be 0 or more, and needs at least two zones")
	}
	linked := map[[2]string]bool{}
	for i, link := range c.ZoneLinks {
		field := fmt.Sprintf("cluster.zone_links[%d]", i)
		if len(link.Between) != 2 || link.Between[0] == link.Between[1] || link.Delay < 0 {
			complain(field, "a link needs two different zones in between, and a delay of 0 or more")
			continue
		}
		pair := [2]string{slices.Min(link.Between), slices.Max(link.Between)}
		if linked[pair] {
			complain(field, "the zones %s and %s already have a link", pair[0], pair[1])
		}
		linked[pair] = true
		known(field+".between", pair[0])
		known(field+".between", pair[1])
	}
	once := func(field, name string, earlier map[string]bool) {
		if earlier[name] {
			complain(field, "the zone %s is given twice", name)
		}
		earlier[name] = true
	}
	loaded, limited := map[string]bool{}, map[string]bool{}
	for i, zone := range s.Load.Zones {
		field, n := fmt.Sprintf("load.zones[%d]", i), zone.Clients
		known(field, zone.Name)
		if once(field, zone.Name, loaded); min(n.Ephemeral, n.Persistent, n.Subscribers) < 0 {
			complain(field, "the numbers of clients must be 0 or more")
		}
	}
	for _, zone := range s.LoadWithZones().Zones {
		if len(zone.Nodes) == 0 && zone.Clients != (model.ZoneClients{}) {
			complain("load.zones", "the zone %s has only spares, so no client can begin there", zone.Name)
		}
	}
	for i, zone := range s.ZoneObjectives {
		field := fmt.Sprintf("zone_objectives[%d]", i)
		if once(field, zone.Zone, limited); zone.Zone != measure.Subscribers {
			known(field, zone.Zone)
		}
	}
	for i, step := range s.Plan {
		field := fmt.Sprintf("plan[%d].fault", i)
		for _, role := range step.Fault.Roles() {
			switch kind := step.Fault.Kind.Fault(); {
			case !role.IsZone():
			case kind.Names == run.NamesOne || kind.Kind == run.KindReplaceNode:
				complain(field, "step %d: %s cannot have the role %s; name single nodes", i+1, kind.Kind, role)
			default:
				known(field, strings.TrimPrefix(string(role), zonePrefix))
			}
		}
	}
	return wrong
}
