package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestOnlyBusyScenariosWithFaultsGetAFailoverProbe(t *testing.T) {
	busy := Scenario{Load: defaultLoad(), Draw: &Draw{}}
	require.NotZero(t, busy.WithFailoverProbe().Load.FailoverProbe)
	for name, change := range map[string]func(*Scenario){
		"no faults":      func(s *Scenario) { s.Draw = nil },
		"quiet":          func(s *Scenario) { s.Load.OperationsPerSecond = 2 },
		"only ephemeral": func(s *Scenario) { s.Load.PersistentClients = 0 },
		"a store":        func(s *Scenario) { s.Load.Store = model.Keys },
		"its own probe":  func(s *Scenario) { s.Load.FailoverProbe = time.Second },
	} {
		s := busy
		change(&s)
		require.Equal(t, s, s.WithFailoverProbe(), name)
	}
}

func TestReplayKeepsTheFailoverProbe(t *testing.T) {
	s, _ := Find("split")
	require.Equal(t, "muster simulate split --seed 3 --failover-probe",
		ReplayCommand(StageSimulated, s.WithFailoverProbe(), 3))
}
