package explain

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/model/explanation"
)

func TestTheComparisonSaysWhichRunPasses(t *testing.T) {
	passes := func(change explanation.Change) comparison {
		change.Against = "HEAD"
		return comparison{change: &change, doubts: []string{"by chance"}}
	}
	original, reduced := passes(explanation.Change{}), passes(explanation.Change{Reduced: true})
	originalFails := comparison{doubts: []string{"the original fails"}}
	reducedFails := comparison{doubts: []string{"the reduced fails"}}
	for _, c := range []struct {
		original, reduced comparison
		text              string
		doubts            []string
	}{
		{originalFails, reduced, "The reduced run passes on HEAD.", []string{"the original fails", "by chance"}},
		{original, reducedFails, "The original run passes on HEAD.", []string{"by chance", "the reduced fails"}},
		{original, reduced, "The reduced run passes on HEAD.", []string{"by chance"}},
		{originalFails, reducedFails, "", []string{"the original fails"}},
		{
			passes(explanation.Change{Others: []string{"kept"}}), comparison{},
			"The original run passes this check on HEAD, but fails kept there.", []string{"by chance"},
		},
	} {
		got, text := better(c.original, c.reduced), ""
		if got.change != nil {
			text = got.change.Text()
		}
		assert.Equal(t, c.text, text)
		assert.Equal(t, c.doubts, got.doubts, c.text)
	}
}
