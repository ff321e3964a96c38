package live

import (
	"context"
	"sync"
	"time"

	"muster/internal/runner/stage"
	"muster/model/run"
	"muster/registries"
)

const (
	// askEvery and askTimeout are the interval and timeout for polling the nodes of another registry.
	askEvery   = 250 * time.Millisecond
	askTimeout = time.Second
)

// Polls is a group of goroutines that last until End. So they also see the end of a run that is interrupted.
type Polls struct {
	stops   []context.CancelFunc
	working sync.WaitGroup
}

// Go starts a goroutine, which must return when its context ends.
func (p *Polls) Go(poll func(context.Context)) {
	ctx, stop := context.WithCancel(context.Background())
	p.stops = append(p.stops, stop)
	p.working.Go(func() { poll(ctx) })
}

// End stops the goroutines, and waits for them. It may be called again.
func (p *Polls) End() {
	for _, stop := range p.stops {
		stop()
	}
	p.working.Wait()
}

// watch polls a node's state until ctx ends. It records changes as the events that muster's node would log, since roles
// and reports are derived from these events.
func watch(
	ctx context.Context, release Release, p *process, members []registries.Member, self int, dial registries.Dial,
) {
	facts, member := release.Facts(), members[self]
	asksRole := facts.Promises.Leads && facts.ParseLog == nil
	var boot int
	var last *registries.State // nil until the node first serves after a start
	for wait(ctx, askEvery) == nil {
		now, running := p.boots()
		if now != boot {
			boot, last = now, nil
		}
		if !running || last != nil && facts.ParseLog != nil {
			continue
		}
		state, err := ask(ctx, release, member, dial)
		if now, running = p.boots(); err != nil || !running || now != boot || last == nil && !state.Serves {
			continue
		}
		if last == nil {
			p.says(boot, stage.Ready(member.Address(0)))
		}
		if asksRole && (last == nil || state.Leads != last.Leads || state.Term != last.Term) {
			p.says(boot, stage.Role(member.Address(0), state))
		}
		if last == nil || state != *last {
			if voters, ok := stage.Voters(member.Address(0), state, members); ok {
				p.says(boot, voters)
			}
		}
		last = &state
	}
}

// says records text as if the node had written it to standard error.
func (p *process) says(boot int, text string) {
	said := run.LogLine{T: time.Since(p.since), Boot: boot, Stream: 2, Text: text}
	p.notice(said)
	p.printed(said)
}

func ask(
	ctx context.Context, release Release, member registries.Member, dial registries.Dial,
) (registries.State, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	return release.Ask(ctx, dial, member)
}
