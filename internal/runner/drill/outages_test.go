package drill

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/registries"
	"muster/scenarios"
)

// Each character of a node's row is a second: it serves (.), does not answer (x), has no leader (?), leads in a term
// (1, 2), or accepts connections while its observer fails (o).
func TestOutagesFromPolls(t *testing.T) {
	for name, c := range map[string]struct{ rows, want []string }{
		"calm":           {[]string{"111111", "......"}, nil},
		"a new leader":   {[]string{"111...", "...222"}, nil},
		"a restart":      {[]string{"111111", ".?xx?."}, []string{"outage of n2 1s-6s"}},
		"twice":          {[]string{"111111", ".x..x."}, []string{"outage of n2 1s-3s", "outage of n2 4s-6s"}},
		"for good":       {[]string{"111111", "..xxxx"}, []string{"outage of n2 2s-0s"}},
		"an election":    {[]string{"11xxx.", "..??22"}, []string{"outage of n1 2s-6s"}},
		"no election":    {[]string{"1x....", ".????."}, []string{"outage of n1 1s-3s", "no leader at n2 1s-6s"}},
		"cut off":        {[]string{"111111", "..??.."}, []string{"no leader at n2 2s-5s"}},
		"an old leader":  {[]string{"11111.", "..2222"}, []string{"no leader at n1 3s-6s"}},
		"without status": {[]string{"......", "..oo.."}, []string{"outage of n2 2s-5s"}},
	} {
		tracker := newTracker([]string{"n1", "n2"}, func(string, ...any) {})
		for second := range c.rows[0] {
			for i, row := range c.rows {
				at, node := time.Duration(second+1)*time.Second, scenarios.NodeName(i+1)
				p, failure := poll{asked: at, answered: at, state: registries.State{Serves: true}}, ""
				switch seen := row[second]; seen {
				case 'x':
					p.state, p.err = registries.State{}, errors.New("refused")
				case '?':
					p.state.Serves = false
				case 'o':
					failure = "timeout"
				case '1', '2':
					p.state.Leads, p.state.Term = true, uint64(seen-'0')
				}
				tracker.observed(node, at, failure)
				tracker.polled(node, p)
			}
		}
		var got []string
		for _, fault := range faultsOf(tracker.all()) {
			require.True(t, fault.Kind.Observed() && fault.HadEffect && !fault.Kind.Known())
			got = append(got, fmt.Sprintf("%s %v-%v", fault.Text, fault.At, fault.Until))
		}
		require.Equal(t, c.want, got, name)
	}
}

func TestWhenAWatchHasSettled(t *testing.T) {
	const s, stopped = time.Second, 1000 * time.Second
	for name, c := range map[string]struct {
		outages []outage
		want    time.Duration
	}{
		"no outage":          {nil, 16 * s},
		"long ago":           {[]outage{{from: 10 * s, until: 20 * s}}, 16 * s},
		"just over":          {[]outage{{from: 10 * s, until: stopped - 2*s}}, 29 * s},
		"it lasts":           {[]outage{{from: 10 * s}}, 60 * s},
		"it began lately":    {[]outage{{from: stopped + 15*s}}, 60 * s},
		"it has just begun":  {[]outage{{from: stopped + 30*s}}, 66 * s},
		"it ends later":      {[]outage{{from: 10 * s, until: stopped + 50*s}}, 81 * s},
		"they keep on going": {[]outage{{from: stopped + 90*s, until: stopped + 91*s}}, 96 * s},
	} {
		require.Equal(t, c.want, settled(WatchScenario(), stopped, c.outages)-stopped, name)
	}
}
