package scenarios

import (
	"fmt"
	"slices"
	"time"

	"muster/model"
)

// The catalog's scripted clients put single writes at exact moments, so that no later write can hide a lost one.

// scriptedServices is how many services a scripted load has. With three nodes of the profile nacos1, each node is
// responsible for one of them.
const scriptedServices = 3

// heartbeatEvery is the interval of the scripted clients' heartbeats.
const heartbeatEvery = 5 * time.Second

// scriptedLoad returns a load of scripted clients, and observers of their services.
func scriptedLoad(clients ...[]model.Scripted) model.Load {
	return model.Load{
		Scripted: slices.Concat(clients...), EphemeralServices: scriptedServices, Timeout: 3 * time.Second,
		BeatInterval: heartbeatEvery, ObserveInterval: time.Second, WarmUp: warmUp,
	}
}

// changingLoad returns a scripted load that also makes those changes of package changes whose names contain a text.
// It then leaves them alone until they have been repaired, and have outlasted the timers of unused data.
func changingLoad(at time.Duration, named string, clients ...[]model.Scripted) model.Load {
	load := scriptedLoad(clients...)
	load.ObserveInterval = 2 * time.Second
	load.Stop = at + model.ChangesWithin + tightBounds.Converge + tightBounds.OrDefaults().Retained
	load.Variety = model.Variety{ChangesAt: at, ChangesNamed: named}
	return load
}

// fewOperations is the Bounds.MinOperations of a scripted load.
const fewOperations = 3

// script returns a client that asks one node and uses one ephemeral service; both are counted from 1. number determines
// the client's address.
func script(name string, node, service, number int, actions ...model.Action) model.Scripted {
	return model.Scripted{
		Name: fmt.Sprintf("%s-%d", name, node), Node: node, Service: fmt.Sprintf("ephemeral-%d", service),
		Ephemeral: true, Number: number, Actions: actions,
	}
}

// atEachNode returns a client for each of three nodes. Each client has its own service. Their Numbers are first,
// first+1 and first+2. In the profile nacos2, each node is responsible for its own client.
func atEachNode(name string, first int, actions ...model.Action) (clients []model.Scripted) {
	for node := 1; node <= 3; node++ {
		client := script(name, node, node, first+node-1, actions...)
		client.Owner = node
		clients = append(clients, client)
	}
	return clients
}

// overConnections returns the clients with gRPC connections. A client that stays registered sends heartbeats.
func overConnections(clients ...model.Scripted) []model.Scripted {
	clients = slices.Clone(clients)
	for i := range clients {
		c := &clients[i]
		c.Protocol, c.Pinned = model.GRPC, true
		var actions []model.Action
		for j, action := range c.Actions {
			until := time.Hour // beyond the end of the run
			if j+1 < len(c.Actions) {
				until = c.Actions[j+1].At
			}
			actions = append(actions, action)
			if first := action.At + heartbeatEvery; action.Do == model.Register && first < until {
				actions = append(actions, model.Action{
					At: first, Do: model.Heartbeat, Every: heartbeatEvery, Until: until,
				})
			}
		}
		c.Actions = actions
	}
	return clients
}

// does returns an action that needs no arguments.
func does(at time.Duration, call model.Call) model.Action { return model.Action{At: at, Do: call} }

// hangsUp returns the action in which a client's process dies.
func hangsUp(at time.Duration) model.Action {
	return model.Action{At: at, Do: model.ClientSilent, HangUp: true}
}

// registers is the first action of most scripts.
var registers = does(warmUp, model.Register)
