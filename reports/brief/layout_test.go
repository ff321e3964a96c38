package brief

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/words"
)

// generator draws briefs.
type generator struct{ *rand.Rand }

// text returns up to some words. A few are longer than a line, or grow when they are escaped.
func (g generator) text(maxWords int) string {
	all := []string{"n1", "lacks", "12.5 s", "an-instance,", "größer", "\x1b[31m", "a\nb", strings.Repeat("x", 130)}
	drawn := make([]string, 1+g.IntN(1+g.IntN(maxWords)))
	for n := range drawn {
		drawn[n] = all[g.IntN(len(all)-g.IntN(2))]
	}
	return strings.Join(drawn, " ")
}

func (g generator) before() (b verdict.Before) {
	for range g.IntN(5) {
		b.Events = append(b.Events, verdict.Event{Text: g.text(30)})
	}
	b.Calm, b.Others = g.IntN(4) == 0, g.IntN(3)
	return b
}

// withOneIncident returns a brief whose one incident ends with a cause.
func (g generator) withOneIncident(cause string) Brief {
	b := Brief{Holding: "3 other checks hold."}
	add := func(label string, maxItems int) {
		for range g.IntN(2) * g.IntN(maxItems+1) {
			b.Items = append(b.Items, Item{Label: label, Text: g.text(60), Before: g.before()})
		}
	}
	add(Missed, 6)
	add(Holds, 3)
	b.Items = append(b.Items, Item{
		Label: []string{"wrong", "stuck", "late", Known}[g.IntN(4)], Text: g.text(100) + " " + cause,
		Example: g.text(40), Limit: g.text(10), Violates: g.text(10), Before: g.before(),
	})
	add(Undecided, 4)
	for range g.IntN(12) {
		note := Note{Text: g.text(20)}
		if g.IntN(2) == 0 {
			note.Label, note.Why = "not checked", g.text(20)
		}
		b.Notes = append(b.Notes, note)
	}
	return b
}

func unspaced(text string) string { return strings.Join(strings.Fields(text), "") }

func TestNothingIsCutFromAScreen(t *testing.T) {
	for seed := range uint64(100) {
		g := generator{rand.New(rand.NewPCG(seed, 0))}
		b := g.withOneIncident("ENOSPC")
		lines := b.Screen(g.text(20), Row{"report", "r"}, Row{"next", "n"})
		screen := fmt.Sprintf("seed %d:\n%s", seed, strings.Join(lines, "\n"))
		for _, line := range lines {
			require.LessOrEqual(t, utf8.RuneCountInString(line), 120, screen)
		}
		require.Contains(t, screen, b.Result())
		require.Contains(t, unspaced(screen), "ENOSPC", screen)
		for _, item := range b.Items {
			require.Contains(t, screen, "\n  "+item.Label+"  ")
			require.Contains(t, unspaced(screen), unspaced(words.Visible(item.Text+item.Example+item.Limit)))
		}
		for _, note := range b.Notes {
			require.Contains(t, unspaced(screen), unspaced(words.Visible(note.String())))
		}
		require.Equal(t, "  next    n", lines[len(lines)-1])
	}
}
