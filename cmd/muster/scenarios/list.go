// Package scenarios implements muster scenarios. It prints scenarios, defects, the references of faults and fields, and
// the JSON Schema of scenario files.
package scenarios

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"muster/model/words"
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

// ListByGroup prints all built-in scenarios below their groups. A scenario has its claim only in its first group.
func ListByGroup(w io.Writer) error {
	const indent = 31 // the longest name fits
	var text strings.Builder
	isListed := map[string]bool{}
	for _, topic := range scenarios.Topics() {
		fmt.Fprintf(&text, "%s: %s\n", topic.Name, topic.About)
		var others []string
		for _, s := range topic.Members() {
			if isListed[s.Name] {
				others = append(others, s.Name)
				continue
			}
			isListed[s.Name] = true
			fmt.Fprintf(&text, "%-*s%s\n", indent, "  "+s.Name, s.Claim)
		}
		if len(others) > 0 {
			fmt.Fprintln(&text, strings.Join(words.Hanging("  also ", strings.Join(others, ", "), words.Width), "\n"))
		}
		text.WriteString("\n")
	}
	text.WriteString("Commands take scenarios and groups: muster simulate failover disks except split\n")
	_, err := io.WriteString(w, text.String())
	return err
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
