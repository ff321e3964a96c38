package history

import (
	"time"

	"muster/internal/base/facts"
	"muster/model"
)

// Server is a persistent instance with its server's up and down periods.
type Server struct {
	ID        facts.InstanceID
	Up, Down  []facts.Span
	Confirmed time.Duration // when its registration was acknowledged; never if it was not
	Withdrawn time.Duration // when the first write that removes or disables it was sent; never if none was
}

// ServersOf returns the servers whose registration was acknowledged, sorted by instance.
func ServersOf(in Input, persistent facts.Record) []Server {
	byID := map[facts.InstanceID]*Server{}
	end := in.End()
	for _, r := range in.History.Records {
		otherEvent := r.Call != model.ServerListens && r.Call != model.ServerGone
		if r.Phase != model.Event || r.Instance == nil || otherEvent {
			continue
		}
		id := facts.InstanceID{Service: r.Service, Key: InCluster(*r.Instance).Key()}
		s := byID[id]
		if s == nil {
			s = &Server{ID: id, Confirmed: facts.Never, Withdrawn: facts.Never}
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
	for _, a := range persistent.Actions {
		switch s := byID[a.ID]; {
		case s == nil:
		case a.Call == model.Deregister || !a.Instance.Enabled:
			s.Withdrawn = min(s.Withdrawn, a.Invoked)
		case a.Call == model.Register:
			s.Confirmed = min(s.Confirmed, a.Effective())
		}
	}
	var servers []Server
	for _, id := range facts.SortedKeys(byID, facts.CompareIDs) {
		if byID[id].Confirmed < facts.Never {
			servers = append(servers, *byID[id])
		}
	}
	return servers
}
