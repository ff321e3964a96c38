package narrative

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/story"
)

func TestLines(t *testing.T) {
	require.Equal(t, []string{
		"  Clients:",
		"    - " + strings.Repeat("lost ", 21) + "at",
		"      1234.0 s.",
		"    - Empty.",
		"  Violation of durable:",
		"    Gone.",
		"  What happened to n3:",
		"    Killed. Restored.",
		"  Other events:",
		"    Elected.",
	}, Lines([]checker.Sentence{
		{Text: strings.Repeat("lost ", 21) + "at 1234.0 s.", About: checker.AboutClients},
		{Text: "Empty.", About: checker.AboutClients},
		{Text: "Gone.", Property: checker.Durable},
		{Text: "Killed.", About: "n3"}, {Text: "Restored.", About: "n3"},
		{Text: "Elected."},
	}))
	require.Equal(t, []string{"  Events:", "    Elected."}, Lines([]checker.Sentence{{Text: "Elected."}}))
}

func TestBriefLeavesOutWhatIsUnrelated(t *testing.T) {
	for _, c := range []struct {
		property     checker.Property
		source, want string
	}{
		{checker.Durable, "lists", "Wrong. Why. Evidence. Elected."},
		{checker.Probed, "evidence", "Evidence. Why. Elected."},
		{checker.Available, "evidence", "Evidence. Why. Refused. Elected."},
		{"", "lists", "Wrong. Why. Evidence. Refused. Elected."},
	} {
		require.Equal(t, c.want, Paragraph{Sentences: Brief([]checker.Sentence{
			{Text: "Wrong.", About: story.AboutSummary, Clauses: []checker.Clause{{Shown: c.source}}},
			{Text: "Why.", About: story.AboutSummary},
			{Text: "Evidence.", Property: c.property, Clauses: []checker.Clause{{Shown: "evidence"}}},
			{Text: "Unrelated.", About: story.AboutClients},
			{Text: "Refused.", About: story.AboutFailedCalls},
			{Text: "Elected."},
		})}.Text())
	}
}
