package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"
)

// figure is one row's result. Unused fields are 0.
type figure struct {
	Name string `json:"name"`
	What string `json:"what"`
	// Processor is the node's CPU time per operation in µs. Rate is in operations per second.
	Processor float64 `json:"server_us_per_operation,omitempty"`
	Rate      float64 `json:"operations_per_second,omitempty"`
	// P50 and P99 are latency percentiles in ms.
	P50 float64 `json:"p50_ms,omitempty"`
	P99 float64 `json:"p99_ms,omitempty"`
	// Memory is the growth of resident memory in MB.
	Memory float64 `json:"memory_mb,omitempty"`
	// Seconds is the elapsed time, for rows that measure it.
	Seconds float64 `json:"seconds,omitempty"`
	// Nacos and RNacos are the figures of Nacos 2.5.1 (2 GB, JIT warmed up) and r-nacos 0.8.8, or "".
	Nacos  string `json:"nacos_2_5_1,omitempty"`
	RNacos string `json:"rnacos_0_8_8,omitempty"`
}

// String returns the figure as the table has it.
func (f figure) String() string {
	switch {
	case f.Memory > 0:
		return fmt.Sprintf("%.0f MB", f.Memory)
	case f.Seconds > 0:
		return fmt.Sprintf("%.2f s", f.Seconds)
	case f.P50 > 0:
		return fmt.Sprintf("%.0f µs, %.0f / %.0f ms", f.Processor, f.P50, f.P99)
	}
	return fmt.Sprintf("%.0f µs (%.0f/s)", f.Processor, f.Rate)
}

// writeTable writes the figures beside the figures of Nacos and r-nacos.
func writeTable(out io.Writer, figures []figure) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "node CPU time per operation (rate)\tmuster\tNacos 2.5.1\tr-nacos 0.8.8")
	for _, f := range figures {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", f.What, f, f.Nacos, f.RNacos)
	}
	return table.Flush()
}

// writeFigures writes the figures as JSON, and creates the file's folder if necessary.
func writeFigures(path string, figures []figure) error {
	text, err := json.MarshalIndent(figures, "", "  ")
	if err != nil {
		return fmt.Errorf("figures: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return fmt.Errorf("figures: %w", err)
	}
	if err := os.WriteFile(path, append(text, '\n'), 0o666); err != nil {
		return fmt.Errorf("figures: %w", err)
	}
	return nil
}

func rowNames() string {
	var names []string
	for _, r := range rows {
		names = append(names, r.name)
	}
	return strings.Join(names, ", ")
}
