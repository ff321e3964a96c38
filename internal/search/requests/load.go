package requests

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker/apimodel"
	"muster/model"
	"muster/model/seeded"
)

// This file draws requests to the routes of package api whose answers package apimodel knows.

// ModeledLoad is a growing set of scripts. Their requests come in turns: one write to each service, a pause
// in which it reaches all nodes, and then reads. The services share their names, addresses and connections, so a write
// that spills over shows too.
type ModeledLoad struct {
	random *rand.Rand
	nodes  int
	sync   time.Duration
	model  *apimodel.Model
	topics []*topic

	now    time.Duration
	period int
	// scripts begins with one for each node. open holds the indexes of those with an open connection.
	scripts []model.Scripted
	open    []int
}

const (
	// requestTime is the time that is left for each request.
	requestTime = 20 * time.Millisecond
	// turnMargin is added to the pause of a turn, for requests that take longer.
	turnMargin = 500 * time.Millisecond
	// drawsPerRequest limits the search for a request that the model can follow.
	drawsPerRequest = 25
)

// NewModeled prepares requests to a cluster that is calm from a time on. Without grpc, all use HTTP.
func NewModeled(random *rand.Rand, nodes int, grpc bool, bounds apimodel.Bounds, from time.Duration) *ModeledLoad {
	l := &ModeledLoad{random: random, nodes: nodes, sync: bounds.Sync, now: from, period: 1}
	bounds.Sync += turnMargin / 2
	l.model = apimodel.New(bounds)
	for node := 1; node <= nodes; node++ {
		l.scripts = append(l.scripts,
			model.Scripted{Name: fmt.Sprint("caller-", node), Protocol: model.HTTP, Node: node})
	}
	for grpc && len(l.open) < nodes {
		l.open = append(l.open, l.connect())
	}
	for _, namespace := range []string{model.DefaultNamespace, "test"} {
		for _, group := range []string{model.DefaultGroup, "shop"} {
			for _, name := range []string{"pay", "Pay", "pay-2", "shop"} {
				service := model.Service{Namespace: namespace, Group: group, Name: name}
				l.topics = append(l.topics, newTopic(random, service, grpc))
			}
		}
	}
	return l
}

// Turn adds one turn, and returns when it ends.
func (l *ModeledLoad) Turn() time.Duration {
	l.changeConnection()
	for _, t := range l.topics {
		for _, beat := range t.heartbeats() {
			l.add(beat)
		}
		l.addOne(t.write)
	}
	l.now += l.sync + turnMargin
	return l.read()
}

// DuringFault adds a read that shows whether a fault affects clients.
func (l *ModeledLoad) DuringFault(at time.Duration) {
	read := model.Action{At: at, Do: model.Send, Request: l.topics[0].readBack().request}
	l.scripts[0].Actions = append(l.scripts[0].Actions, read)
}

// AfterFaults adds reads at a time at which the cluster is calm again, and returns when they end.
func (l *ModeledLoad) AfterFaults(at time.Duration) time.Duration {
	l.now, l.open = at, nil
	l.period++
	for range l.nodes {
		l.read()
	}
	return l.now
}

// Scripts returns the clients that send the requests.
func (l *ModeledLoad) Scripts() []model.Scripted {
	return slices.DeleteFunc(slices.Clone(l.scripts), func(s model.Scripted) bool { return !s.Sends() })
}

func (l *ModeledLoad) read() time.Duration {
	for _, t := range l.topics {
		l.addOne(t.readBack)
		l.addOne(t.read)
	}
	return l.now
}

// connect adds a script with a connection, and returns its index.
func (l *ModeledLoad) connect() int {
	l.scripts = append(l.scripts, model.Scripted{
		Name: fmt.Sprint("connection-", len(l.scripts)-l.nodes+1), Protocol: model.GRPC,
		Node: 1 + l.random.IntN(l.nodes),
	})
	return len(l.scripts) - 1
}

// changeConnection sometimes replaces a connection or its stream.
func (l *ModeledLoad) changeConnection() {
	if len(l.open) == 0 {
		return
	}
	which := l.random.IntN(len(l.open))
	switch l.random.IntN(6) {
	case 0:
		l.plan(l.open[which], model.Action{Do: model.Send, Request: "ConnectionSetupRequest"})
	case 1:
		if l.plan(l.open[which], model.Action{Do: model.ClientSilent, HangUp: true}) {
			l.open[which] = l.connect()
		}
	}
}

// addOne adds the first drawn request that the model can follow, if there is one.
func (l *ModeledLoad) addOne(draw func() drawn) {
	for range drawsPerRequest {
		if l.add(draw()) {
			return
		}
	}
}

func (l *ModeledLoad) add(d drawn) bool {
	script := l.random.IntN(l.nodes)
	if d.grpc {
		if len(l.open) == 0 {
			return false
		}
		script = seeded.Pick(l.random, l.open...)
	}
	return l.plan(script, model.Action{Do: model.Send, Request: d.request, Body: d.body})
}

// plan adds an action to a script, if the model can follow it. It drops most that a node must refuse.
func (l *ModeledLoad) plan(script int, action model.Action) bool {
	s := &l.scripts[script]
	e := apimodel.Exchange{
		From: l.now, To: l.now + requestTime, Period: l.period, Request: action.Request, Body: action.Body,
	}
	if s.Protocol == model.GRPC {
		e.Connection = s.Name
	}
	if action.HangUp {
		e.Request = apimodel.HangUp
	}
	if !l.model.Plan(e, l.random.IntN(5) == 0) {
		return false
	}
	action.At, l.now = l.now, e.To
	s.Actions = append(s.Actions, action)
	return true
}
