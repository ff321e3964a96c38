package terminal

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAStatusIsOverwrittenOnlyOnATerminal(t *testing.T) {
	var lines, screen strings.Builder
	for _, s := range []*Status{NewStatus(&lines), {screen: &screen}} {
		s.Clear()
		s.Show("one")
		s.Show("two")
		s.Clear()
	}
	require.Equal(t, "one\ntwo\n", lines.String())
	require.Equal(t, "\r\x1b[K\x1b[?7lone\x1b[?7h\r\x1b[K\x1b[?7ltwo\x1b[?7h\r\x1b[K", screen.String())
}
