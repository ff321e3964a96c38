package history

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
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

// serverEvents returns the events in which servers begin and cease to listen, in order of time. A server also ends with
// the program of its client, which cannot record that.
func serverEvents(in Input) (events []model.Record) {
	stops := slices.DeleteFunc(WorkloadStops(in), func(s run.Injection) bool { return s.Kind == run.KindPause })
	if load, _ := in.Load(); load.Variety.Probe == model.ProbeNone {
		stops = nil // the events are the servers' own reports of their health, and a dead one makes none
	}
	listening := map[facts.InstanceID]model.Record{}
	stopUntil := func(t time.Duration) {
		for ; len(stops) > 0 && stops[0].At < t; stops = stops[1:] {
			for _, id := range facts.SortedKeys(listening, facts.CompareIDs) {
				if r := listening[id]; r.Call == model.ServerListens && HitsClient(in.Run, stops[0], r.Client) {
					r.T = stops[0].At
					r.Call = model.ServerGone
					listening[id] = r
					events = append(events, r)
				}
			}
		}
	}
	for i := range in.History.Records {
		r := &in.History.Records[i]
		isOfServer := r.Call == model.ServerListens || r.Call == model.ServerGone
		if r.Phase == model.Event && r.Instance != nil && isOfServer {
			stopUntil(r.T)
			listening[serverOf(*r)] = *r
			events = append(events, *r)
		}
	}
	stopUntil(in.End())
	return events
}

func serverOf(r model.Record) facts.InstanceID {
	return facts.InstanceID{Service: r.Service, Key: InCluster(*r.Instance).Key()}
}

func findServers(in Input) []Server {
	byID := map[facts.InstanceID]*Server{}
	end := in.End()
	for _, r := range serverEvents(in) {
		id := serverOf(r)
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
