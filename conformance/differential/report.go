package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// report prints the kinds and writes the shortest sequence of each of the first ones, with both servers' answers, to a
// file.
func (h *hunt) report(ctx context.Context, path string, shortest int) error {
	kinds := h.worst()
	var all sync.WaitGroup
	slots := make(chan struct{}, max(h.jobs/2, 1))
	for _, k := range kinds[:min(shortest, len(kinds))] {
		if ctx.Err() != nil {
			break
		}
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			k.Again = h.reduce(k)
		})
	}
	all.Wait()
	share := func(part int) float64 { return 100 * float64(part) / float64(max(h.Answers, 1)) }
	summary := fmt.Sprintf(
		"%d sequences, %.2f %% of them alike; %d answers: %.2f %% alike, %.2f %% differ for a reason that is known, %.2f %% differ; %d kinds\n",
		h.Sequences, 100*float64(h.Whole)/float64(max(h.Sequences, 1)), h.Answers, share(h.Alike), share(h.Meant),
		share(h.Answers-h.Alike-h.Meant), len(kinds))
	var text strings.Builder
	text.WriteString(summary)
	for i, k := range kinds {
		fmt.Fprintf(&text, "\n## %d × %.300s\n\n%s\nsequence %d\n", k.Count, k.Name, k.Text, k.Number)
		if i >= shortest || !k.Again {
			continue
		}
		last := h.fresh(k.Shortest, "${run}")
		theirs, _ := h.theirs.Record(last)
		ours, _ := h.ours.Record(last)
		text.WriteString("\n```\n")
		for _, step := range theirs {
			fmt.Fprintf(&text, "%s\n", step)
		}
		if len(ours) > 0 {
			fmt.Fprintf(&text, "here: %s\n", ours[len(ours)-1])
		}
		text.WriteString("```\n")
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
