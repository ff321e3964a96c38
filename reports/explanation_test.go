package reports

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/explanation"
	"muster/model/run"
)

// Whatever the file holds stays text, and belongs to one run.
func FuzzExplanation(f *testing.F) {
	f.Add(`{"trace_hash": "1", "reduced": "<script>", "symptom": "<script>", "doubts": ["<script>"], "moment": {},
		"lines": [{"text": "<script>", "machine": "a"}], "logs": [{"text": "<script>"}],
		"messages": [{"from": "a", "to": "<script>", "summary": "\"><script>"}]}`)
	f.Add(`{"trace_hash": "1", "cause": {"needs": [{"switches": ["<script>"], "settings": {"<script>": "<script>"}}, {}],
		"behaviours": [{"name": "<script>", "does": "<script>", "releases": "<script>", "notes": ["<script>"]}]}}`)
	f.Add(`{"trace_hash": "1"}`)
	f.Add(`{"trace_hash": "2"}`)
	f.Add(`{`)
	f.Fuzz(func(t *testing.T, content string) {
		folder := run.Folder(t.TempDir())
		require.NoError(t, os.WriteFile(folder.Path(explanation.File), []byte(content), 0o666))
		shown, err := showExplanation(folder, run.Run{TraceHash: "1"})
		if err != nil {
			require.ErrorContains(t, err, explanation.File)
		} else if shown != nil {
			require.Equal(t, "1", shown.TraceHash)
		}
		html, err := page("explanation", shown)
		require.NoError(t, err)
		require.Equal(t, shown != nil, len(html) > 0)
		require.NotContains(t, string(html), "<script")
	})
}

func TestDiagramShowsOvertakingAndLoss(t *testing.T) {
	d := diagramOf(explanation.Explanation{Shown: time.Second, Messages: []run.Message{
		{From: "n1", To: "n2", Sent: 1, Arrived: 9}, {From: "n1", To: "n2", Sent: 2, Arrived: 3},
		{From: "n2", To: "n1", Sent: 4},
	}})
	slow, quick, lost := d.Rows[0], d.Rows[1], d.Rows[2]
	require.Equal(t, []int{quick.Row - 1, lost.Row, d.Rows[3].Row}, []int{slow.Row, quick.EndRow, slow.EndRow})
	require.Equal(t, []any{"lost", d.Lanes[1].X, d.Lanes[0].X}, []any{lost.Class, lost.X, lost.ToX})
}
