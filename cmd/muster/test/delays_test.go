package test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/search"
	"muster/sim/machine"
)

func FuzzParseDelay(f *testing.F) {
	for _, text := range []string{"a.go:1#2=1.5µs", "m@v1.0.0/a.go:1#1=1m", "a.go:1#0=1s", "a:1#1=1s", "a.go:1#1=-1s"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if d, err := ParseDelay(text); err == nil {
			again, err := ParseDelay(FormatDelay(d))
			require.NoError(t, err)
			assert.Equal(t, d, again)
			assert.True(t, d.Visit > 0 && d.For > 0)
		}
	})
}

func TestDrawnDelaysKeepToTheirLevel(t *testing.T) {
	corpus := search.New(domain{})
	var sites []machine.SiteVisits
	for round := range 300 {
		line := machine.Frame{File: "a.go", Line: round + 1}
		sites = append(sites, machine.SiteVisits{Frame: line, Visits: round + 1})
		var c Case
		level := []time.Duration{time.Microsecond, RaceLimit, LongestDelay}[round%3]
		if round > 0 {
			c = draw(corpus.Corpus, 1, level, search.Random(1, round))
			require.NotEmpty(t, c.Load)
			require.LessOrEqual(t, c.Load.Total(), level)
		}
		for _, d := range c.Load {
			require.True(t, d.Visit > 0 && (&execution{sites: sites}).reached(d), d)
		}
		require.NoError(t, corpus.Record([]entry{{Case: c, level: level, sites: sites}}))
	}
}
