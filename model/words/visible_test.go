package words

import (
	"encoding/json"
	"testing"
	"unicode"

	"github.com/stretchr/testify/require"
)

func TestText(t *testing.T) {
	for text, want := range map[string]string{
		"✓ 服务 \\x1b \ufffd \u200d\ta\n":   "✓ 服务 \\x1b \ufffd \u200d\ta\n",
		"\x1b[31ma\x1b]0;b\a\r\x00\b":     `\x1b[31ma\x1b]0;b\x07\r\x00\x08`,
		"\x7f\u0085\u009b":                `\u007f\u0085\u009b`,
		"a\u202eb\u2066\u200f\u2028c":     `a\u202eb\u2066\u200f\u2028c`,
		"\x9b\xff\xc0\x9b\xe2\x80 \xc2\n": `\x9b\xff\xc0\x9b\xe2\x80 \xc2` + "\n",
	} {
		require.Equal(t, want, Visible(text))
		require.Equal(t, want, Visible(want), "text may pass twice")
	}
}

func TestJSONKeepsItsMeaning(t *testing.T) {
	var all []rune
	for r := range rune(unicode.MaxRune + 1) {
		if r < 0x3000 || acts(r) {
			all = append(all, '\\', r)
		}
	}
	encoded, err := json.Marshal(string(all))
	require.NoError(t, err)
	var decoded string
	require.NoError(t, json.Unmarshal([]byte(Visible(string(encoded))), &decoded))
	require.Equal(t, string(all), decoded)
}
