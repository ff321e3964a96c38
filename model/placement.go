package model

import "slices"

// ZoneLoad is the part of a load that one zone has.
type ZoneLoad struct {
	Name    string      `json:"name"`
	Clients ZoneClients `json:"clients"`
	// Nodes holds the indexes of the zone's members. The stage's load has them, and no file does.
	Nodes []int `json:"member_indexes,omitempty" internal:"true"`
}

// ZoneClients counts the clients of a zone. If no zone has any of a kind, all zones share those evenly.
type ZoneClients struct {
	Ephemeral   int `json:"ephemeral_clients,omitempty"`
	Persistent  int `json:"persistent_clients,omitempty"`
	Subscribers int `json:"subscribers,omitempty"`
}

// Placement holds, for each client of a kind, the index of the node that it contacts first.
type Placement struct{ Ephemeral, Persistent, Subscribers []int }

// Place spreads the clients over some members. Without zones, the clients of one service prefer different nodes. With
// zones, each ephemeral service runs in one of them as far as their counts allow, and its subscribers in the next.
func (l Load) Place(members int) Placement {
	zones := slices.DeleteFunc(slices.Clone(l.Zones), func(z ZoneLoad) bool { return len(z.Nodes) == 0 })
	if len(zones) == 0 {
		spread := func(clients, services int) (nodes []int) {
			for i := range clients {
				nodes = append(nodes, (i%services+i/services)%members)
			}
			return nodes
		}
		return Placement{
			spread(l.EphemeralClients, l.EphemeralServices), spread(l.PersistentClients, l.PersistentServices),
			spread(l.Subscribers, 1),
		}
	}
	var ephemeral, persistent, subscribers []int
	for _, z := range zones {
		ephemeral = append(ephemeral, z.Clients.Ephemeral)
		persistent = append(persistent, z.Clients.Persistent)
		subscribers = append(subscribers, z.Clients.Subscribers)
	}
	services := max(l.EphemeralServices, len(zones))
	return Placement{
		placeInZones(l.EphemeralClients, zones, ephemeral, func(client int) int { return client % services }),
		placeInZones(l.PersistentClients, zones, persistent, func(client int) int { return client }),
		placeInZones(l.Subscribers, zones, subscribers, func(client int) int { return client%services + 1 }),
	}
}

// placeInZones returns a node for each client. It is in the client's preferred zone, or in the next one with room.
func placeInZones(clients int, zones []ZoneLoad, room []int, preferred func(client int) int) (nodes []int) {
	placed := make([]int, len(zones))
	for client := range clients {
		zone := preferred(client) % len(zones)
		for range zones { // if no zone has room, the client gets its preferred one
			if placed[zone] < room[zone] {
				break
			}
			zone = (zone + 1) % len(zones)
		}
		nodes = append(nodes, zones[zone].Nodes[placed[zone]%len(zones[zone].Nodes)])
		placed[zone]++
	}
	return nodes
}

// InZones returns the sums of the zones' counts.
func (l Load) InZones() (sums ZoneClients) {
	for _, z := range l.Zones {
		sums.Ephemeral += z.Clients.Ephemeral
		sums.Persistent += z.Clients.Persistent
		sums.Subscribers += z.Clients.Subscribers
	}
	return sums
}
