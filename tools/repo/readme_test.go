package repo

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A figure of the README begins a link to the page that has it in a table.
func TestFiguresOfTheReadmeAreOnTheirPages(t *testing.T) {
	t.Chdir(root)
	readme, err := os.ReadFile("README.md")
	require.NoError(t, err)
	link := regexp.MustCompile(`\[(\d[\d.,]*(?: of \d[\d,]*)?(?: %| \(\d+ %\))?)[^]]*\]\(([^)#]+)`)
	figures := link.FindAllStringSubmatch(string(readme), -1)
	require.NotEmpty(t, figures)
	for _, figure := range figures {
		page, err := os.ReadFile(figure[2])
		require.NoError(t, err)
		assert.Contains(t, string(page), "| "+figure[1]+" |", figure[2])
	}
}
