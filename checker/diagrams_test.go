package checker

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/linearizability"
	. "muster/checker/verdict"
	"muster/model"
)

// drawn returns the diagrams of what one checker has judged.
func (s *sketch) drawn(t *testing.T, property Property) linearizability.Diagrams {
	return Diagrams(t.Context(), s.input(), []Verdict{s.judged(t, property)})
}

func TestADiagramEndsWithTheFirstViolation(t *testing.T) {
	s := persistentSketch().registers("c9", instance(1, "1"), 1, 2).registers("c9", instance(1, "2"), 3, 4).
		mayRegister("c3", instance(1, "3"), 3).reads("c10", "n3", model.ReadLocal, 5, 6, instance(1, "1")).
		reads("c10", "n2", model.ReadLocal, 8, 9)
	all := s.drawn(t, LocalReads)
	require.Len(t, all.Drawn, 1)
	d := all.Drawn[0]
	require.True(t, d.IsViolation)
	require.Equal(t, "public/DEFAULT_GROUP/persistent-1 with local reads, operations of 10.0.0.1:80#DEFAULT", d.Name)
	require.Equal(t, []string{"c3", "c9", "c10"}, d.Clients)
	require.Contains(t, d.Page, "5.000 s list at n3: 10.0.0.1:80#DEFAULT weight 1")
	require.NotContains(t, d.Page, "list at n2")
	text := strings.ReplaceAll(d.Page, "http://www.w3.org/2000/svg", "") // a name, not an address
	for _, outside := range []string{"http://", "https://", "src=", "href=", "@import", "url("} {
		require.NotContains(t, text, outside, "the page must work offline")
	}
}

func TestAHistoryIsDrawnUnlessItIsTooLarge(t *testing.T) {
	for writes, drawn := range map[int]int{10: 1, 15_000: 0} {
		s := persistentSketch()
		for i := range writes {
			s.registers("c1", instance(1, "1"), float64(i)/1000, (float64(i)+0.5)/1000)
		}
		all := s.lists("c2", 20, 21, instance(1, "1")).drawn(t, Linearizable)
		require.Len(t, all.Drawn, drawn)
		require.Equal(t, 1-drawn, all.Omitted)
	}
}

// Porcupine's script puts a state and the details of a call into the page as HTML.
func TestStatesAndDetailsInDiagramsAreText(t *testing.T) {
	s := persistentSketch().registers("<b>", instance(1, "<img>"), 1, 2).lists("c2", 3, 4, instance(1, "<img>"))
	page := s.drawn(t, Linearizable).Drawn[0].Page
	require.Contains(t, page, `\u0026lt;img`)
	require.Contains(t, page, `"Metadata":"\u0026lt;b`)
}

func TestAKeyIsDrawn(t *testing.T) {
	s := persistentSketch().swaps("a", 1, 2, 0, 1, model.OK).shows(3, 4, "a").swaps("b", 5, 6, 1, 0, model.Unknown).
		shows(7, 8, "b")
	d := s.drawn(t, KeysLinearizable).Drawn[0]
	require.False(t, d.IsViolation)
	require.Equal(t, "key k", d.Name)
	require.Contains(t, d.Page, `7.000 s read \"b\" from k`)
	require.Contains(t, d.Page, "5.000 s, no answer")
}

// A search that gives up would be drawn in red, like a violation.
func TestAnOrderThatWasNotFoundIsNotDrawn(t *testing.T) {
	s := persistentSketch()
	for number := 1; number <= 24; number++ {
		s.registers("c1", instance(number, "1"), 1, 9)
	}
	s.lists("c2", 2, 3)
	all := Diagrams(t.Context(), s.input(), []Verdict{{Property: Linearizable, Outcome: Holds}})
	require.Empty(t, all.Drawn)
	require.Equal(t, 1, all.Omitted)
}
