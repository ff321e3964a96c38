package nacos

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The table in the manual is generated from the node's own.
func TestSharedSettingsAreThoseOfTheNode(t *testing.T) {
	page, err := os.ReadFile("../../docs/node.md")
	require.NoError(t, err)
	var listed []string
	for _, row := range regexp.MustCompile("(?m)^\\| (`[a-z]+\\.[^|]*) \\|").FindAllStringSubmatch(string(page), -1) {
		listed = append(listed, strings.Split(strings.ReplaceAll(row[1], "`", ""), ", ")...)
	}
	require.ElementsMatch(t, listed, slices.Concat(shared, strings.Fields(reserved)))
}
