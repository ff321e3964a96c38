package sim

import (
	"encoding/json"
	"math"
	"testing"

	"github.com/stretchr/testify/require"
)

var sdkLines = []struct {
	line string
	want Assertion // zero: ignored
	err  string
}{
	{line: `{"antithesis_sdk":{"protocol_version":"1.1.0"}}`},
	{line: `{"an event":[1]}`},
	{line: `{"antithesis_assert":{"hit":false,"assert_type":"reachability","message":"only declared"}}`},
	{line: `{"antithesis_guidance":{"hit":true,"guidance_type":"boolean","guidance_data":{"left":true}}}`},
	{
		line: `{"antithesis_assert":{"hit":true,"must_hit":true,"assert_type":"always","display_type":"Mine",` +
			`"message":"m","location":{"file":"a.go","begin_line":3},"details":{"k":1}}}`,
		want: Assertion{Kind: Always, Message: "m", File: "a.go", Line: 3, Details: `{"k":1}`},
	},
	{
		line: `{"antithesis_assert":{"hit":true,"assert_type":"reachability","condition":true,"location":null}}`,
		want: Assertion{Kind: Unreachable},
	},
	{
		line: `{"antithesis_guidance":{"hit":true,"guidance_type":"numeric","maximize":true,` +
			`"guidance_data":{"left":-1e308,"right":1e308}}}`,
		want: Assertion{Kind: Guidance, Margin: math.MaxFloat64},
	},
	{line: `{"antithesis_assert":{"hit":true,"assert_type":"never"}}`, err: `got "never"`},
	{line: `{"antithesis_guidance":{"hit":true,"guidance_type":"numeric"}}`, err: "guidance_data"},
	{line: `{"antithesis_assert":`, err: "unexpected"},
}

func TestDecodeAssertion(t *testing.T) {
	for _, c := range sdkLines {
		got, ok, err := decodeAssertion([]byte(c.line))
		if c.err != "" {
			require.ErrorContains(t, err, c.err, c.line)
		} else {
			require.NoError(t, err, c.line)
		}
		require.Equal(t, c.want, got, c.line)
		require.Equal(t, c.want.Kind != "", ok, c.line)
	}
}

func FuzzDecodeAssertion(f *testing.F) {
	for _, c := range sdkLines {
		f.Add([]byte(c.line))
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		a, ok, err := decodeAssertion(line)
		if !ok {
			require.Zero(t, a)
			return
		}
		require.NoError(t, err)
		require.NotEmpty(t, a.Kind)
		require.True(t, a.Details == "" || json.Valid([]byte(a.Details)))
		_, err = json.Marshal(a)
		require.NoError(t, err, "a run folder must be able to hold it")
	})
}
