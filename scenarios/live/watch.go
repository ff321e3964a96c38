package live

import (
	"context"
	"sync"
	"time"

	"muster/model/run"
	"muster/registries"
	"muster/scenarios/foreign"
)

const (
	// askEvery is how often nodes of another registry are asked how they stand, and askTimeout how long they may take.
	askEvery   = 250 * time.Millisecond
	askTimeout = time.Second
)

// watches are the questions under way to nodes of another registry.
type watches struct {
	stop    context.CancelFunc
	working sync.WaitGroup
}

func (w *watches) end() {
	if w.stop != nil {
		w.stop()
	}
	w.working.Wait()
}

// watch asks a node how it stands until the context ends. What changes is taken down as if the node had said it, in the
// words of our own node's events, by which roles are found and reports are drawn.
func watch(ctx context.Context, release Release, p *process, member registries.Member, dial registries.Dial) {
	var boot int
	var last *registries.State // nil: it has not served yet since its last start
	for wait(ctx, askEvery) == nil {
		now, running := p.boots()
		if now != boot {
			boot, last = now, nil
		}
		if !running {
			continue
		}
		state, err := ask(ctx, release, member, dial)
		if now, running = p.boots(); err != nil || !running || now != boot || last == nil && !state.Serves {
			continue
		}
		if last == nil {
			p.says(boot, foreign.Ready(member.Address(0)))
		}
		if release.Facts().Promises.Leads && (last == nil || state.Leads != last.Leads || state.Term != last.Term) {
			p.says(boot, foreign.Role(member.Address(0), state))
		}
		last = &state
	}
}

// says takes down what a node was found to be when it was asked, as if it had said so on standard error.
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
