package reports

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/story"
	"muster/checker/verdict"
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
	}, StoryLines([]story.Sentence{
		{Text: strings.Repeat("lost ", 21) + "at 1234.0 s.", About: story.AboutClients},
		{Text: "Empty.", About: story.AboutClients},
		{Text: "Gone.", Property: verdict.Durable},
		{Text: "Killed.", About: "n3"}, {Text: "Restored.", About: "n3"},
		{Text: "Elected."},
	}))
	require.Equal(t, []string{"  Events:", "    Elected."}, StoryLines([]story.Sentence{{Text: "Elected."}}))
}

func TestBriefLeavesOutWhatIsUnrelated(t *testing.T) {
	for _, c := range []struct {
		property     verdict.Property
		source, want string
	}{
		{verdict.Durable, "lists", "Wrong. Why. Evidence. Elected."},
		{verdict.Probed, "evidence", "Evidence. Why. Elected."},
		{verdict.Available, "evidence", "Evidence. Why. Refused. Elected."},
		{"", "lists", "Wrong. Why. Evidence. Refused. Elected."},
	} {
		require.Equal(t, c.want, Paragraph{Sentences: ShortStory([]story.Sentence{
			{Text: "Wrong.", About: story.AboutSummary, Clauses: []story.Clause{{Shown: c.source}}},
			{Text: "Why.", About: story.AboutSummary},
			{Text: "Evidence.", Property: c.property, Clauses: []story.Clause{{Shown: "evidence"}}},
			{Text: "Unrelated.", About: story.AboutClients},
			{Text: "Refused.", About: story.AboutFailedCalls},
			{Text: "Elected."},
		})}.Text())
	}
}
