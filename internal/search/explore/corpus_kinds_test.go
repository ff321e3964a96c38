package explore

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFailuresAreComparedByCauseOrElseByText(t *testing.T) {
	const current = `{"property":"durable","cause":"missing","wording":"… are gone"}`
	for stored, want := range map[string]int{
		`{"property":"durable","cause":"missing","wording":"reworded"}`:    1,
		`{"property":"durable","cause":"diverged","wording":"… are gone"}`: 2,
		`{"property":"stored","cause":"missing","wording":"… are gone"}`:   2,
		`{"property":"durable","wording":"… are gone"}`:                    1,
		`{"property":"durable","wording":"… differ"}`:                      2,
	} {
		c := newCorpus()
		for _, text := range []string{stored, current} {
			var e Entry
			require.NoError(t, json.Unmarshal([]byte(text), &e.Failure))
			require.NoError(t, c.Record([]Entry{e}))
		}
		require.Len(t, c.Findings, want, stored)
	}
}
