// Package clients holds the kinds of client, and runs those that a load asks for.
//
// To add a kind of client:
//
//  1. Add the field that asks for it to model.Variety, and to its methods AddsClients and problems. See
//     docs/reference/architecture.md for what any new field of scenarios needs.
//  2. Copy canary.go, the smallest kind, and give it its own naming.Network. Its type embeds a worker.Worker, whose
//     calls are recorded and work over every protocol. Its method work says what it does, and its join function says
//     how many there are.
//  3. Call the join function in joinAll, below. Pass new services on to the watchers and the observers, since checkers
//     know a service only from their lists.
//  4. Keep the field in fitVariety of internal/runner/system/fit if other registries can serve the kind, and scale its
//     times there in timescale.go. Let internal/search/reduce/load.go remove it.
package clients

import (
	"context"
	"slices"
)

// actor is a client. Its work returns when it has nothing left to do or ctx ends.
type actor interface {
	work(ctx context.Context)
	Close()
}

// joinAll adds the clients of every kind. Their order decides which Part runs each, and in which order they start.
func (r *roster) joinAll() {
	if r.StandIn != "" {
		r.joinStandIn()
		return
	}
	if r.Load.Store != "" {
		r.joinStoreClients()
		return
	}
	r.joinDispatcher()
	ephemeral := r.joinEphemeral()
	persistent := r.joinPersistent()
	r.joinSubscribers(ephemeral)
	probed := r.joinServers()
	r.joinBatchers(ephemeral)
	persistent = append(persistent, r.joinRivals()...)
	r.joinAdministrators()
	r.joinFailoverProbe()
	sharedEphemeral, sharedPersistent := r.joinShared()
	ephemeral = append(ephemeral, sharedEphemeral...)
	persistent = append(persistent, sharedPersistent...)
	r.joinCanaries(persistent)
	persistent = slices.Concat(persistent, probed, r.joinSparseWriter())
	r.joinWatchers(ephemeral, persistent, "watcher-")
	r.joinScripts()
	changedEphemeral, changedPersistent := r.joinChangers()
	ephemeral = append(ephemeral, changedEphemeral...)
	persistent = append(persistent, changedPersistent...)
	steadyEphemeral, steadyPersistent := r.joinSteady()
	if r.Load.ObserveInterval > 0 {
		r.joinObservers(slices.Concat(ephemeral, steadyEphemeral), slices.Concat(persistent, steadyPersistent))
		r.joinApplicationObservers()
	}
}
