package model

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"
)

// A history is the same one, whichever editor has saved it since.
func TestHistoriesHoweverTheyAreSaved(t *testing.T) {
	want := History{
		Header: Header{Format: HistoryFormat, Scenario: "calm", Nodes: []string{"n1"}},
		Records: []Record{
			{T: 1, Client: "größer", Op: 1, Phase: Invoke, Call: Query},
			{T: 2, Client: "größer", Op: 1, Phase: OK, Call: Query},
		},
	}
	var written strings.Builder
	require.NoError(t, WriteHistory(&written, want))
	text := written.String()
	windows := strings.ReplaceAll(text, "\n", "\r\n")
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(windows)
	require.NoError(t, err)
	for name, saved := range map[string]string{
		"as it was": text, "Windows": windows, "a byte-order mark": "\uFEFF" + text, "UTF-16": wide,
		"blank lines": strings.ReplaceAll(text, "\n", "\n\n"), "no last line end": strings.TrimSuffix(text, "\n"),
		"cut short": text + `{"client":"größer","op":2,"pha`,
	} {
		t.Run(name, func(t *testing.T) {
			read, err := ReadHistory(strings.NewReader(saved))
			require.NoError(t, err)
			require.Equal(t, want, read)
		})
	}
	_, err = ReadHistory(strings.NewReader(text + "{\n" + text))
	require.ErrorContains(t, err, "history line 4: unexpected end of JSON input")
}
