package apidiff

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMismatches(t *testing.T) {
	for name, test := range map[string]struct {
		base, changed string
		want          []mismatch
	}{
		"times":       {`{"lastBeat":1,"a":"2026-01-01T00:00:01"}`, `{"lastBeat":2,"a":"2026-01-01T00:00:02"}`, nil},
		"order":       {`{"a":[{"b":1},{"b":2}],"c":1}`, `{"c":1,"a":[{"b":2},{"b":1}]}`, nil},
		"a lost time": {`{"lastRefTime":1}`, `{}`, []mismatch{{"lastRefTime", `"*"`, "(absent)"}}},
		"a number":    {`{"a":1.0}`, `{"a":1}`, []mismatch{{"a", "1.0", "1"}}},
		"text":        {`ok`, `ok `, []mismatch{{"body", `"ok"`, `"ok "`}}},
		"a duplicate": {`{"a":[1]}`, `{"a":[1,1]}`, []mismatch{{"a[]", "(absent)", "1"}}},
		"one of two items": {
			`{"hosts":[{"enabled":false,"ip":"b"},{"enabled":true,"ip":"a"}]}`,
			`{"hosts":[{"enabled":true,"ip":"a"},{"enabled":true,"ip":"b"}]}`,
			[]mismatch{{"hosts[].enabled", "false", "true"}},
		},
		"a checksum comes last": {
			`{"checksum":1,"d":1}`, `{"checksum":2,"d":2}`, []mismatch{{"d", "1", "2"}, {"checksum", "1", "2"}},
		},
	} {
		require.Equal(t, test.want, mismatches(answer{body: test.base}, answer{body: test.changed}), name)
	}
}

func TestExcerptsShowTheDifference(t *testing.T) {
	same := strings.Repeat("ü", 1000)
	base, changed := excerpts(same+"a"+same, same+"\x1b"+same)
	require.Contains(t, base, "üaü")
	require.Contains(t, changed, `ü\x1bü`)
	require.Len(t, []rune(changed), maxValue)
}
