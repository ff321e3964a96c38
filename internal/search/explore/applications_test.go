package explore

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

func TestCasesForApplicationsAreValidAndVaried(t *testing.T) {
	for _, consumer := range []string{"./shop", ""} {
		given := model.Applications{Service: "shop", Provider: "./shop {ip}", Consumer: consumer}
		space := Space{Applications: new(ApplicationScenario().WithApplications(given).JudgingApplications())}
		random, kinds := rand.New(rand.NewPCG(1, 1)), map[run.Kind]bool{}
		var longestCut time.Duration
		for number := range 300 {
			s := space.drawApplications(number, random).Scenario
			require.NoError(t, s.Validate())
			require.Equal(t, given, s.Applications)
			nodesDown := false
			for i, step := range s.Plan {
				if step.Fault.Kind == run.KindIsolate {
					longestCut = max(longestCut, s.Plan[i+1].At-step.At)
				}
				kind, on := step.Fault.Kind, step.Fault.On
				kinds[kind] = true
				ofApplications := slices.ContainsFunc(on, func(r scenarios.Role) bool {
					return r == scenarios.Consumers || strings.HasPrefix(string(r), "provider")
				})
				switch {
				case ofApplications:
					require.False(t, kind == run.KindRestart && nodesDown, "case %d starts one too early", number)
				case kind == run.KindRestart || kind == run.KindResume:
					nodesDown = false
				case kind.Stops() || kind == run.KindPause:
					nodesDown = true
				}
			}
			require.False(t, nodesDown, "case %d leaves nodes down", number)
		}
		require.Greater(t, longestCut, 3*time.Minute)
		for _, kind := range []run.Kind{
			run.KindKill, run.KindCrash, run.KindTerminate, run.KindPause, run.KindIsolate, run.KindClockJump,
			run.KindReset,
		} {
			require.True(t, kinds[kind], kind)
		}
	}
}
