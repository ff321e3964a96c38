package worker

import (
	"slices"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/connected"
	"muster/nodes/client/polling"
)

const (
	// crowdFrom is the number of ephemeral instances, persistent clients and subscribers that make a crowd.
	crowdFrom = 50
	// connectWithin is how long before the end of the warm-up clients begin to connect. It is the period of a
	// connection's redos.
	connectWithin = 3 * time.Second
	// firstInstances is the time after the warm-up by which every node lists the clients' first instances.
	firstInstances = 10 * time.Second
	// steadyPoll is how often PollFrom renews a UDP subscription. The shortest lease, that of Nacos 1.x, is 10 s.
	steadyPoll = 9 * time.Second
)

// IsCrowd reports whether a load has so many clients that each must draw the phases of its periodic work. They all
// start at the end of the warm-up, which would put thousands of heartbeats into one second and none into the next four.
func IsCrowd(load model.Load) bool {
	return load.EphemeralInstances()+load.PersistentClients+load.Subscribers >= crowdFrom
}

// UsesGRPC reports whether the load lets this client use gRPC.
func (w *Worker) UsesGRPC() bool { return w.Load.ProtocolOf(w.Name) == model.GRPC }

// Connect gives the worker its own gRPC connection to a namespace, if it uses gRPC. onRedo may be nil.
func (w *Worker) Connect(namespace string, onRedo func(connected.Redo) func(client.Answer)) error {
	if !w.UsesGRPC() {
		return nil
	}
	return w.Client.Connect(connected.Options{
		Namespace: namespace, First: w.Preferred, Delay: w.connectDelay(), Drained: w.isDrained,
		Absent: func(node int) bool { return w.neverMoves || w.Cluster.Spares.Absent(node) },
		OnRedo: onRedo, OnRefusal: w.unconnected, OnForbidden: w.Forbidden,
		DropOlderPushes: w.Load.Variety.DropOlderPushes,
	})
}

// connectDelay returns how long the client waits before it opens a gRPC connection. Earlier, its node may not have
// started, and it would move to another.
func (w *Worker) connectDelay() time.Duration {
	if slices.ContainsFunc(w.Load.Scripted, func(script model.Scripted) bool { return script.Name == w.Name }) {
		return 0 // it connects for its first step
	}
	ahead := min(connectWithin, w.Load.WarmUp)
	// A connection's retries keep the phase of its start.
	if IsCrowd(w.Load) || w.Load.HeartbeatPhase > 0 || w.Load.RandomPhases {
		ahead = time.Duration(draw.Stream(w.seed, "start of "+w.Name).Float64() * float64(ahead))
	}
	return max(0, time.Until(w.At(w.Load.WarmUp-ahead)))
}

// unconnected records that a connection has failed. It ignores the warm-up, when nodes may not be up yet.
func (w *Worker) unconnected(node int, err error) {
	if !time.Now().Before(w.At(w.Load.WarmUp)) {
		w.Unserved(w.Nodes[node], model.Service{}, err)
	}
}

// Poll gives the worker an HTTP subscription client that draws its nodes.
func (w *Worker) Poll() error { return w.poll(polling.Options{Draw: w.drawStarted}) }

// PollFromStart is Poll for a client that begins together with those that register. It does not back off while their
// first instances spread. Its later polls are early by a share of their interval.
func (w *Worker) PollFromStart(lead float64) error {
	return w.poll(polling.Options{Draw: w.drawStarted, Patience: firstInstances, Lead: lead})
}

func (w *Worker) drawStarted(n int) int { return drawNode(w.Random, n, w.Cluster.Spares.Absent) }

// PollFrom gives the worker an HTTP subscription client that begins at a node, and renews its subscriptions steadily.
func (w *Worker) PollFrom(node int) error {
	return w.poll(polling.Options{Steady: steadyPoll, Draw: func(int) int { return node }})
}

func (w *Worker) poll(options polling.Options) error {
	options.Absent = w.unavailable
	// A poll that fails delays the later ones, so the checkers need it.
	options.OnRefusal = func(node int, service model.Service, err error) {
		w.Unserved(w.Cluster.Nodes[node].Name, service, err)
	}
	return w.Client.Poll(options)
}
