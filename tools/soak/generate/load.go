package generate

import (
	"fmt"
	"time"

	"muster/model"
)

// drawScale makes a few loads large. Their runs cost several times as much.
func drawScale(d dice) int { return max(sometimes(d, 0.02, d.between(4, 10)), 1) }

// drawClients draws the parts of the load that do not depend on the plan.
func (d *draft) drawClients() {
	l := &d.Load
	clients := d.scale * pick(d.dice, d.between(1, 12), d.between(4, 12), d.between(4, 30))
	switch {
	case d.chance(0.08):
		l.PersistentClients = clients
	case d.chance(0.25):
		l.EphemeralClients = clients
	default:
		l.PersistentClients = d.between(min(1, clients/2), clients/2)
		l.EphemeralClients = clients - l.PersistentClients
	}
	l.EphemeralServices = min(l.EphemeralClients, d.count(1, 5*d.scale))
	l.PersistentServices = min(l.PersistentClients, d.count(1, 3))
	l.Protocol = pick(d.dice, "", model.HTTP)
	if d.nacos2() && d.chance(0.5) {
		l.Protocol = model.GRPC
	}
	if l.EphemeralClients > 0 {
		l.Subscribers = sometimes(d.dice, 0.5, d.scale*d.count(1, 8))
		l.OperationsPerSecond = sometimes(d.dice, 0.92, d.scaled(1, 40))
	} else {
		l.OperationsPerSecond = d.scaled(1, 40)
	}
	l.ReadShare = pick(d.dice, 0, 0.1, 0.2, 0.3, 0.5, 0.5, 0.5, 0.5, 0.7, 0.8, 0.9, 0.95, 1)
	if l.PersistentClients > 0 {
		l.ReadModes = pick(d.dice, nil, nil, nil, []model.ReadMode{model.ReadLinearizable},
			[]model.ReadMode{model.ReadLinearizable, model.ReadLocal}, []model.ReadMode{model.ReadLocal})
		l.RewriteAll = d.chance(0.2)
	}
	l.Timeout = pick(d.dice, 3*time.Second, d.scaledDuration(500*time.Millisecond, 10*time.Second),
		time.Duration(d.between(1, 10))*time.Second)
	if d.chance(0.02) {
		l.Timeout = 30 * time.Second
	}
	l.ConnectTimeout = sometimes(d.dice, 0.08, min(l.Timeout, 3*time.Second))
	l.RandomNodes = d.chance(0.08)
	l.BeatInterval = pick(d.dice, 5*time.Second, time.Duration(d.between(1, 10))*time.Second)
	l.ObserveInterval = sometimes(d.dice, 0.98, time.Millisecond*pick[time.Duration](d.dice,
		250, 500, 500, 1000, 1000, 1000, 1000, 1500, 2000, 2000, 3000, 5000))
	l.FailoverProbe = sometimes(d.dice, 0.06, d.duration(200*time.Millisecond, 2*time.Second))
	l.WarmUp = time.Second * pick[time.Duration](d.dice, 0, 2, 5, 5, 8, 8, 8, 10)
	l.Lockstep = sometimes(d.dice, 0.06, d.duration(100*time.Millisecond, time.Second))
	l.Prefix = sometimes(d.dice, 0.08, "trial-")
	l.Servers = sometimes(d.dice, 0.15, d.between(1, 4))
	if d.Cluster.Accounts != nil {
		return // the clients' account may use only the public namespace, and may not administer
	}
	l.Namespace = sometimes(d.dice, 0.08, "staging")
	if l.Servers > 0 {
		l.ServersAlsoIn = sometimes(d.dice, 0.3, "second")
		l.Variety.Probe = pick(d.dice, "", model.ProbeTCP, model.ProbeHTTP, model.ProbeBusy)
		if l.Variety.Probe == model.ProbeBusy && l.Servers%2 == 0 {
			l.Variety.Probe = model.ProbeMixed
		}
		if d.nacos2() && d.chance(0.2) {
			l.Variety.Probe = model.ProbeNone
		}
	}
	if d.chance(0.25) {
		d.drawVariety()
	}
}

func (d *draft) drawVariety() {
	l, v := &d.Load, &d.Load.Variety
	some := func() bool { return d.chance(0.25) }
	v.Scopes = d.chance(0.5)
	if d.chance(0.5) {
		v.Providers, v.Consumers, v.Operators = d.between(1, 6), d.between(0, 5), d.between(0, 2)
		v.Pace = sometimes(d.dice, 0.5, d.duration(500*time.Millisecond, 4*time.Second))
		v.SmallChanges, v.Patches = some(), d.nacos2() && some()
		v.Omissions, v.Extremes, v.Lapses = some(), some(), some()
	}
	if some() {
		v.Rivals, v.RivalPace = d.between(2, 3), sometimes(d.dice, 0.5, d.duration(time.Second, 3*time.Second))
	}
	v.Sparse, v.Watchers, v.Administration, v.Retries, v.Roaming = some(), d.chance(0.15), some(), some(), some()
	v.Repeats = v.Roaming || v.SmallChanges
	v.Timeouts = v.Retries
	if v.Timeouts && v.Sparse {
		v.Turn = model.Turns
	}
	v.FullHeartbeats, v.Leases = some(), some()
	v.AlwaysFullHeartbeats = v.FullHeartbeats && v.Retries
	v.DropOlderPushes = v.Watchers || v.Roaming
	v.Maintenance = sometimes(d.dice, 0.15, d.duration(5*time.Second, 30*time.Second))
	if !d.nacos2() {
		return
	}
	v.NewestAPI, v.Subscribing = d.between(0, 3), some()
	if l.Protocol != model.GRPC {
		v.GRPCShare = pick(d.dice, 0, 0, 0.25, 0.5, 1)
	}
	if l.EphemeralClients > 0 && some() {
		v.Batchers, v.Ballast = d.between(1, 2), d.chance(0.1)
	}
}

// drawPhases draws the times of the varied load. Clients work at least until shortly before busy.
func (d *draft) drawPhases(busy time.Duration) {
	l, v := &d.Load, &d.Load.Variety
	l.RandomPhases = d.chance(0.5)
	if len(d.Cluster.Zones) == 0 { // a cluster across zones needs its whole warm-up
		d.Cluster.StartWithin = sometimes(d.dice, 0.5, d.duration(time.Second, 4*time.Second))
	}
	if v.Providers > 0 && d.chance(0.2) {
		v.QuietFrom, v.QuietFor = d.duration(l.WarmUp+10*time.Second, busy), d.duration(5*time.Second, 30*time.Second)
	}
	if l.PersistentServices > 0 && d.chance(0.08) {
		v.CanaryAt = d.duration(busy, d.Lasts-15*time.Second)
	}
}

// drawSilences draws silences that begin before busy, and returns when the last one begins.
func (d *draft) drawSilences(busy time.Duration) (last time.Duration) {
	l := &d.Load
	if l.EphemeralClients == 0 || d.chance(0.55) {
		return 0
	}
	for _, client := range d.random.Perm(l.EphemeralClients)[:min(d.count(1, 3), (l.EphemeralClients+1)/2)] {
		s := model.Silence{Client: client + 1, From: d.duration(l.WarmUp+3*time.Second, busy)}
		s.For = sometimes(d.dice, 0.4, d.duration(2*time.Second, 45*time.Second))
		s.HangUp = s.For == 0 && d.chance(0.3)
		l.Silences, last = append(l.Silences, s), max(last, s.From)
	}
	return last
}

// drawOutages is like drawSilences, for servers.
func (d *draft) drawOutages(busy time.Duration) (last time.Duration) {
	l := &d.Load
	for server := range l.Servers {
		if d.chance(0.6) {
			o := model.Outage{Server: server + 1, From: d.duration(l.WarmUp+3*time.Second, busy)}
			o.For = sometimes(d.dice, 0.6, d.duration(2*time.Second, 30*time.Second))
			l.Outages, last = append(l.Outages, o), max(last, o.From)
		}
	}
	return last
}

// drawScripts sometimes adds scripted clients, which end by about busy.
func (d *draft) drawScripts(busy time.Duration) {
	if d.chance(0.88) {
		return
	}
	for i := range d.between(1, 3) {
		name := fmt.Sprintf("script-%d", i+1)
		s := model.Scripted{
			Name: name, Service: name, Number: i + 1, Ephemeral: d.chance(0.7), Node: d.between(1, d.Cluster.Nodes),
			Owner: sometimes(d.dice, 0.3, d.between(1, d.Cluster.Nodes)),
		}
		if d.nacos2() && s.Ephemeral && d.chance(0.5) {
			s.Protocol, s.Pinned = model.GRPC, d.chance(0.5)
		}
		from := d.Load.WarmUp + d.duration(2*time.Second, 8*time.Second)
		s.Actions = d.drawActions(s, from, d.duration(from+5*time.Second, busy))
		d.Load.Scripted = append(d.Load.Scripted, s)
	}
	if first := d.Load.Scripted[0]; first.Actions[0].Do == model.Register && d.chance(0.5) {
		s := model.Scripted{
			Name: "script-subscriber", Service: first.Service, Ephemeral: first.Ephemeral,
			Node:    d.between(1, d.Cluster.Nodes),
			Actions: []model.Action{{At: d.Load.WarmUp + d.duration(time.Second, 10*time.Second), Do: model.Pushed}},
		}
		if d.nacos2() && d.chance(0.5) {
			s.Protocol, s.Pinned = model.GRPC, d.chance(0.5)
		}
		d.Load.Scripted = append(d.Load.Scripted, s)
	}
	if d.nacos2() && d.chance(0.4) { // a subscriber that stops reading must not hold up the others
		d.Load.Scripted = append(d.Load.Scripted, model.Scripted{
			Name: "script-frozen", Protocol: model.GRPC, Node: d.between(1, d.Cluster.Nodes),
			Actions: []model.Action{{
				At: d.Load.WarmUp + d.duration(time.Second, 5*time.Second), Do: model.Send,
				Request: "SubscribeServiceRequest", Freeze: d.duration(time.Second, 40*time.Second),
				Body: `{"namespace":"public","groupName":"DEFAULT_GROUP","serviceName":"script-1","subscribe":true}`,
			}},
		})
	}
}

func (d *draft) drawActions(s model.Scripted, from, until time.Duration) []model.Action {
	register := model.Action{
		At: from, Do: model.Register, Weight: pick(d.dice, 0, 0.5, 2, 100), Version: pick(d.dice, "", "v2"),
		Disabled: d.chance(0.15),
	}
	repeated := func(do model.Call) model.Action {
		return model.Action{At: from + time.Second, Do: do, Every: d.duration(time.Second, 3*time.Second), Until: until}
	}
	last := func(do model.Call) model.Action { return model.Action{At: until, Do: do} }
	scripts := [][]model.Action{
		{register, last(model.Deregister)},
		{register, repeated(model.Observe)},
		{register, {At: from + time.Second, Do: model.Pushed}},
		{register, {At: until - time.Second, Do: model.Deregister}, last(model.DeleteService)},
		{{At: from, Do: model.CreateNamespace}, repeated(model.ListNamespaces), last(model.DeleteNamespace)},
	}
	if s.Ephemeral {
		scripts = append(scripts,
			[]model.Action{register, {At: until, Do: model.ClientSilent, HangUp: d.chance(0.5)}},
			[]model.Action{register, repeated(model.Heartbeat), last(model.Deregister)})
	}
	if s.Protocol == model.GRPC { // gRPC has no calls for services and namespaces
		scripts = append(scripts[:3], scripts[5:]...)
	}
	return pick(d.dice, scripts...)
}
