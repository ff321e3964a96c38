package story

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDescribeSettings(t *testing.T) {
	require.Empty(t, describeSettings(nil))
	for want, settings := range map[string]map[string]string{
		"ran with tick=1s at n2 and queue=4.": {"queue": "4", "n2/tick": "1s"},
		"ran with 7 settings":                 {"a": "", "b": "", "c": "", "d": "", "e": "", "f": "", "g": ""},
	} {
		require.Contains(t, describeSettings(settings)[0].Text, want)
	}
}
