package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"muster/model/markdown"
	"muster/model/pool"
)

// report reduces the most frequent kinds, prints a summary, and writes the sequences to a file.
func (h *hunt) report(ctx context.Context, path string, shortest int) error {
	kinds := h.worst()
	pool.Each(h.jobs/2, kinds[:min(shortest, len(kinds))], func(k *kind) {
		if ctx.Err() == nil {
			k.Again = h.reduce(k)
		}
	})
	summary := fmt.Sprintf("%d sequences: %d identical or different for a known reason, %d different in only one of "+
		"two runs\n%d answers: %d identical, %d different for a known reason\n%d kinds of unknown differences\n",
		h.Sequences, h.Whole, h.Transient, h.Answers, h.Alike, h.Meant, len(kinds))
	var text strings.Builder
	text.WriteString(summary)
	for _, k := range kinds {
		fmt.Fprintf(&text, "\n## %d × %.300s\n\n%s\nsequence %d\n", k.Count, k.Name, k.Text, k.Number)
		theirs, ours := k.Recorded, []json.RawMessage(nil)
		if k.Again {
			last := h.fresh(k.Shortest.JSON(), "${run}")
			theirs, _ = h.theirs.Record(last)
			ours, _ = h.ours.Record(last)
		}
		text.WriteString("\n```\n")
		for _, step := range theirs {
			fmt.Fprintf(&text, "%s\n", step)
		}
		if len(ours) > 0 {
			fmt.Fprintf(&text, "node: %s\n", ours[len(ours)-1])
		}
		text.WriteString("```\n")
	}
	text.WriteString("\n## Known differences\n\n" + markdown.Header("answers:", "reason"))
	for _, each := range h.known {
		text.WriteString(markdown.Row(h.reasons[each.reason], each.reason))
	}
	for _, k := range kinds {
		fmt.Printf("%6d  %.220s\n", k.Count, k.Name)
	}
	fmt.Print(summary)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(text.String()), 0o644)
}
