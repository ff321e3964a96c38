package scenarios

import (
	"context"
	"time"
)

type progressKey struct{}

// WithProgress returns a context under which runs call advanced for about every half second of true time. run is what
// [Job.String] returns. advanced must be nil, or safe for concurrent use.
func WithProgress(ctx context.Context, advanced func(run string, now, lasts time.Duration)) context.Context {
	return context.WithValue(ctx, progressKey{}, advanced)
}

func (e *Execution) reportProgress(ctx context.Context) {
	if _, external := e.stage.(externalStage); external {
		return // nobody knows when the run ends
	}
	ReportProgress(ctx, Job{Scenario: e.scenario, Seed: e.seed}, e.stage.Now(), e.expectedEnd())
}

// ReportProgress calls the function of WithProgress, if ctx has one.
func ReportProgress(ctx context.Context, j Job, now, lasts time.Duration) {
	if advanced, _ := ctx.Value(progressKey{}).(func(string, time.Duration, time.Duration)); advanced != nil {
		advanced(j.String(), now, lasts)
	}
}
