package live

import (
	"context"
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"time"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/scenarios"
)

// stretched returns a scenario that takes slower times as long.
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

// awaitsClients is a stage whose run lasts until its clients have exited.
type awaitsClients struct{ *Stage }

func (a awaitsClients) Finish(ctx context.Context) (execution.Ending, error) {
	for _, name := range a.workloads {
		await(func() bool { return !a.processes[name].running() })
	}
	return a.Stage.Finish(ctx)
}

// patient is a stage that waits for a busy computer. Its clock is paused during boot and injections, so no step of
// a plan is cut short, and a fault lasts until it has had an effect. Each fault is injected once. Its runs cannot be
// judged by their times.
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

func (p *patient) Inject(ctx context.Context, injection execution.Injection) (time.Duration, error) {
	if injection.Kind == run.KindReset {
		await(func() bool { return slices.ContainsFunc(injection.Links, p.connected) })
	}
	_, err := p.Stage.Inject(ctx, injection)
	if err == nil && injection.Kind == run.KindRestart {
		err = p.recover(ctx)
	}
	return p.now, err
}

// connected reports whether a node has an established connection to a port of another. It reports true if that cannot
// be known, so that nobody waits for it.
func (p *patient) connected(link execution.Link) bool {
	sockets, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/tcp", p.processes[link.From].command.Process.Pid))
	if err != nil {
		return true
	}
	host := netip.MustParseAddrPort(p.host.address(link.To)).Addr().AsSlice()
	const established = "01"
	remote := fmt.Sprintf(`%08X:\w{4} %s `, binary.NativeEndian.Uint32(host), established)
	return regexp.MustCompile(remote).Match(sockets)
}

func (p *patient) Toggle(ctx context.Context, number int, there bool) error {
	if !there {
		p.Evidence(number)
	}
	return p.Stage.Toggle(ctx, number, there)
}

func (p *patient) Evidence(number int) (evidence execution.Evidence) {
	await(func() bool {
		evidence = p.Stage.Evidence(number)
		return evidence.HadEffect
	})
	return evidence
}

// await waits for a condition, a minute at most.
func await(met func() bool) {
	for limit := time.Now().Add(time.Minute); !met() && time.Now().Before(limit); {
		time.Sleep(100 * time.Millisecond)
	}
}
