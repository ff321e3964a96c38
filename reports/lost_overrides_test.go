package reports

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/measure"
)

func TestALostOverrideIsInEverySummary(t *testing.T) {
	const text = "10.1.0.1:8080 of e1, taken offline at 20.0 s, was online again"
	kept := runsWith("for=60s", 10)
	lost := runsWith("for=120s", 10)
	lost[0].Figures.LostOverrides = []measure.LostOverride{{Kind: "offline state", Text: text}}
	oneLine := func(text string) string { return strings.Join(strings.Fields(text), " ") }

	table, answer := variedScreen(t, kept, lost)
	assert.Regexp(t, `(?m)^120s .* offline state lost$`, table)
	assert.NotRegexp(t, `(?m)^60s .* lost`, table)
	assert.Contains(t, oneLine(table), text)
	assert.Contains(t, answer, "for=120s, but the offline state that an operator has set is lost")

	for _, results := range [][]Result{lost, append(kept, lost...)} {
		var screen, summary strings.Builder
		require.NoError(t, Table(&screen, results, false))
		assert.Contains(t, oneLine(screen.String()), text)
		require.NoError(t, WriteMarkdown(&summary, results, "out", ""))
		assert.Contains(t, summary.String(), "was online again")
	}
}
