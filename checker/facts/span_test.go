package facts

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestIndexesOfSpansFindWhatScansFind(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func() Span {
		from := time.Duration(random.IntN(40))
		return Span{From: from, To: from + time.Duration(random.IntN(6))}
	}
	for range 2000 {
		spans := make([]Span, random.IntN(8))
		for i := range spans {
			spans[i] = draw()
		}
		asked, after := draw(), time.Duration(random.IntN(3))
		overlapping := func(spans []Span) []Span {
			return slices.DeleteFunc(append([]Span{}, spans...), func(s Span) bool {
				return !s.Overlaps(asked)
			})
		}
		touches := slices.ContainsFunc(spans,
			func(s Span) bool { return s.From <= asked.To && asked.From <= s.To+after })
		require.Equal(t, touches, len(asked.Among(Extended(spans, after))) > 0, "%v in %v", asked, spans)
		require.Equal(t, overlapping(Joined(spans)), append([]Span{}, asked.Among(Joined(spans))...))
	}
}
