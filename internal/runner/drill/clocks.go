package drill

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"time"

	"muster/model/run"
	"muster/model/sleep"
)

// pollClock logs the error of a node's clock whenever that has changed, until ctx ends. A node that does not answer
// over HTTP leaves no record, so its clock faults stay unconfirmed.
func (s *targetStage) pollClock(ctx context.Context, p probe) {
	var logged *time.Duration
	for ctx.Err() == nil {
		offset, err := p.readClock(ctx)
		isNew := logged == nil || (offset-*logged).Abs() >= run.ClockResolution
		if err == nil && isNew {
			logged = &offset
			text := fmt.Sprintf(`{"msg":%q,"offset_ms":%d,"by":"muster"}`, run.EventClockRead, offset.Milliseconds())
			s.recorder.Printed(p.name, run.LogLine{T: s.Now(), Boot: 1, Stream: 2, Text: text})
		}
		sleep.For(ctx, pollEvery)
	}
}

// readClock returns by how much the node's clock is ahead of this computer's. Any answer has it in the header Date.
func (p probe) readClock(ctx context.Context) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet,
		p.access.Scheme()+"://"+cmp.Or(p.monitor, p.address)+"/muster-clock", nil)
	if err != nil {
		return 0, err
	}
	answer, err := (&http.Transport{TLSClientConfig: p.access.TLS, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return 0, err
	}
	defer answer.Body.Close()
	date, err := http.ParseTime(answer.Header.Get("Date"))
	return time.Until(date), err
}
