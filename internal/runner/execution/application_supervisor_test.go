package execution

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/applications"
	"muster/model"
	"muster/model/run"
	. "muster/scenarios"
)

// slowKiller is a stage whose kill returns a second after a request has met it.
type slowKiller struct{ fakeStage }

func (s *slowKiller) Boot(ctx context.Context, d Deployment, r *Recorder) ([]run.Machine, error) {
	machines, err := s.fakeStage.Boot(ctx, d, r)
	return append(machines, d.ApplicationMachines()...), err
}

func (s *slowKiller) Inject(ctx context.Context, injection Injection) (time.Duration, error) {
	if injection.Kind == run.KindKill {
		prints(s.now+time.Millisecond, "w1", 1,
			`{"client": "consumer1", "phase": "event", "call": "requested", "error": "EOF"}`).do(&s.fakeStage)
		s.now += time.Second
	}
	return s.fakeStage.Inject(ctx, injection)
}

func TestAKillIsRecordedBeforeARequestMeetsIt(t *testing.T) {
	scenario := small()
	scenario.Load.ObserveInterval = time.Second
	scenario.Applications = model.Applications{
		Service: "shop", Provider: "p", Consumer: "c", Request: &model.Request{URL: ":8080/"},
	}
	e, err := Begin(t.Context(), &slowKiller{fakeStage{name: StageSimulated}}, resolved(t, scenario, 1), NoFolder)
	require.NoError(t, err)
	require.NoError(t, e.operate(t.Context(), run.KindRestart, []string{"provider1", "consumer1"}))
	require.NoError(t, e.operate(t.Context(), run.KindKill, []string{"provider1"}))
	require.NoError(t, e.operate(t.Context(), run.KindKill, []string{"consumer1"}))

	history := model.History{Records: e.recorder.output.(*memoryOutput).history.All()}
	failed := applications.RequestsOf(history)["consumer1"]
	require.Len(t, failed, 1, "a request to the consumer that muster kills does not count")
	assert.Less(t, applications.LivesOf(history)["provider1"][0].To, failed[0].To)
}
