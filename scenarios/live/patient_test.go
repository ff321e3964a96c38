package live

import (
	"context"
	"slices"
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// stretched returns a scenario that takes so many times as long, for registrytest.Unhurried.
func stretched(s scenarios.Scenario, slower time.Duration) scenarios.Scenario {
	s.Plan = slices.Clone(s.Plan)
	for i := range s.Plan {
		s.Plan[i].At *= slower
	}
	for _, d := range []*time.Duration{&s.Lasts, &s.Load.WarmUp, &s.Load.Stop, &s.Load.Timeout,
		&s.Load.ObserveInterval, &s.Bounds.Converge} {
		*d *= slower
	}
	return s
}

// patient is a stage that waits for a busy computer. Its clock stands still while it boots and strikes, so no step of
// a plan is cut short, and a fault lasts until it has had an effect. Its runs cannot be judged by their times.
type patient struct {
	*Stage
	now time.Duration
}

func (p *patient) Now() time.Duration { return p.now }

func (p *patient) Advance(ctx context.Context, until time.Duration) error {
	step := until - p.now
	p.now = until
	return p.Stage.Advance(ctx, p.Stage.Now()+step)
}

func (p *patient) Strike(ctx context.Context, strike scenarios.Strike) (_ time.Duration, err error) {
	await(func() bool { // a reset needs a connection
		_, err = p.Stage.Strike(ctx, strike)
		return err != nil || strike.Kind != run.KindReset || p.Stage.Evidence(strike.Number).Bit
	})
	if err == nil && strike.Kind == run.KindRestart {
		err = p.recover(ctx)
	}
	return p.now, err
}

func (p *patient) Evidence(number int) (evidence scenarios.Evidence) {
	await(func() bool {
		if evidence = p.Stage.Evidence(number); !evidence.Bit && p.struck[number].away {
			return p.Toggle(context.Background(), number, true) != nil
		}
		return evidence.Bit
	})
	return evidence
}

// await waits for a condition, a minute at most.
func await(met func() bool) {
	for limit := time.Now().Add(time.Minute); !met() && time.Now().Before(limit); {
		time.Sleep(100 * time.Millisecond)
	}
}
