// Package scenarios implements muster scenarios. It prints scenarios, defects, the references of faults and fields, and
// the JSON Schema of scenario files. The commands that run scenarios also use [Choose].
package scenarios

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"muster/scenarios"
)

// List prints the name and the claim of each scenario.
func List(w io.Writer, chosen []scenarios.Scenario) error {
	width := 0
	for _, s := range chosen {
		width = max(width, len(s.Name))
	}
	for _, s := range chosen {
		fmt.Fprintf(w, "%-*s  %s\n", width, s.Name, s.Claim)
	}
	return nil
}

// ListDefects prints each defect of the node, with what detects it.
func ListDefects(w io.Writer) error {
	for _, d := range scenarios.Defects() {
		fmt.Fprintf(w, "%s\n  %s\n  source      %s\n  found by    %s\n", d.Name, d.Does, d.Source, d.Noticed)
	}
	_, err := fmt.Fprintln(w, "\n(varied): only with the changed times or load in scenarios/defects_test.go;",
		"the scenario in the catalog may miss the defect")
	return err
}

// WriteYAML prints each scenario as a YAML document.
func WriteYAML(w io.Writer, chosen []scenarios.Scenario) error {
	var documents []string
	for _, s := range chosen {
		documents = append(documents, s.YAML())
	}
	_, err := io.WriteString(w, strings.Join(documents, "---\n"))
	return err
}

// WriteJSON prints a value as indented JSON.
func WriteJSON(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(value)
}
