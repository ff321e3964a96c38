package history

import (
	"muster/checker/facts"
	"muster/model"
)

// Server is a persistent instance with its server's up and down periods.
type Server struct {
	ID       facts.InstanceID
	Up, Down []facts.Span
	// registered is set if a registration was acknowledged.
	registered bool
}

// ServersOf returns the servers whose registration was acknowledged, sorted by instance.
func ServersOf(in Input) []Server {
	type key struct{}
	return Cached(in, key{}, findServers)
}

func findServers(in Input) []Server {
	byID := map[facts.InstanceID]*Server{}
	end := in.End()
	for i := range in.History.Records {
		r := &in.History.Records[i]
		otherEvent := r.Call != model.ServerListens && r.Call != model.ServerGone
		if r.Phase != model.Event || r.Instance == nil || otherEvent {
			continue
		}
		id := facts.InstanceID{Service: r.Service, Key: InCluster(*r.Instance).Key()}
		s := byID[id]
		if s == nil {
			s = &Server{ID: id}
			byID[id] = s
		}
		began, ended := &s.Up, &s.Down
		if r.Call == model.ServerGone {
			began, ended = &s.Down, &s.Up
		}
		if n := len(*ended); n > 0 {
			(*ended)[n-1].To = r.T
		}
		*began = append(*began, facts.Span{From: r.T, To: end})
	}
	for _, a := range in.Record(false).Actions {
		if s := byID[a.ID]; s != nil && a.Call == model.Register && a.Acknowledged() {
			s.registered = true
		}
	}
	var servers []Server
	for _, id := range facts.SortedKeys(byID, facts.CompareIDs) {
		if byID[id].registered {
			servers = append(servers, *byID[id])
		}
	}
	return servers
}
