package main

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyCompleteTestsAreNotRepeated(t *testing.T) {
	for steps, want := range map[string]string{
		"run:B pass:B pass":                          "m all ^(A|B)$\n",
		"run:B skip:B pass":                          "m some ^(A)$\n",
		"run:B run:B/1 skip:B/1 run:B/2 pass:B pass": "m some ^(A)$\n",
		"run:B run:B/1 attr:B/1:tier pass:B pass":    "m some ^(A)$\n",
		"run:B attr:B:other pass:B pass":             "m all ^(A|B)$\n",
		"run:B fail:B fail":                          "",
	} {
		var events strings.Builder
		for step := range strings.FieldsSeq("run:A pass:A " + steps) {
			fields := strings.Split(step+"::", ":")
			fmt.Fprintf(&events, `{"Package":"m","Action":%q,"Test":%q,"Key":%q}`+"\n", fields[0], fields[1], fields[2])
		}
		list, err := listPassed(strings.NewReader(events.String()), io.Discard)
		require.Equal(t, want, list, steps)
		require.Equal(t, want == "", err != nil, steps)
	}
}
