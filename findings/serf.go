package findings

import (
	_ "embed"
	"time"

	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/guest/release"
)

// serf is the library hashicorp/serf, with memberlist, inside a small agent. Settings are members of a JSON object.
type serf struct{}

//go:embed _serftags/main.go
var serfAgent string

func (serf) Release(version string) release.Release {
	return release.Release{Module: "github.com/hashicorp/serf", Version: version, Main: serfAgent}
}

// Clients returns the clients of raftkv, because the agent speaks the same protocol.
func (serf) Clients() string { return raft{}.Clients() }

func (serf) Server(settings string) simulated.Server { return raft{}.Server(settings) }

// tagging returns a scenario in which clients set the members' tags until stop. Serf guarantees no convergence time, so
// the bound allows ten rounds of its full state sync and its reconnects, which happen every 30 s.
func tagging(claim string, stop time.Duration) scenarios.Scenario {
	s := writing(claim, stop+6*time.Minute)
	s.Load.OperationsPerSecond, s.Load.Stop, s.Load.ObserveInterval = 2, stop, 20*time.Second
	s.Load.Timeout, s.Bounds.Converge, s.Bounds.MinOperations = 3*time.Second, 5*time.Minute, 20
	return s
}
