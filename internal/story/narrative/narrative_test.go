package narrative

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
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
