package reports

import (
	"bytes"
	"fmt"
	"strings"

	"muster/model/markdown"
	"muster/model/timing"
	"muster/model/words"
)

// markdown returns the page as text: the summary, a table for each experiment, and the reasons.
func (t Timings) markdown() []byte {
	var text bytes.Buffer
	count := timing.Count(t.Rows)
	text.WriteString("# Simulated times beside measured ones\n\n" +
		"For people who want to know how closely simulated nodes match the timing of real Nacos.\n\n")
	fmt.Fprintf(&text, "%s.\n\n%s\n\n%s %s\n\n", tallied(count), cell(t.Source), timing.Criteria, worse(count))
	text.WriteString(markdownList(OmissionLines(t.Omitted)))
	if t.AsNacos {
		text.WriteString(strings.TrimSpace("The simulated nodes ran as Nacos "+t.NacosRelease) + ".\n\n")
	}
	if len(t.Defects) > 0 {
		fmt.Fprintf(&text, "The simulated nodes ran with %s.\n\n", strings.Join(t.Defects, ", "))
	}
	var reasons reasonList
	for _, e := range t.Experiments {
		fmt.Fprintf(&text, "## %s\n\n%s %s.\n\n%s", e.Name, e.Claim, words.Counted(e.Runs, "run"),
			markdown.Header(timingUnits, "measured", "simulated", ""))
		for _, r := range t.Rows {
			if r.Experiment == e.Name {
				text.WriteString(markdown.Row(cell(timingName(r)), r.Measured, r.Simulated, reasons.status(r)))
			}
		}
		text.WriteString("\n")
	}
	if len(reasons) > 0 {
		text.WriteString("## Reasons\n\n")
	}
	for i, r := range reasons {
		fmt.Fprintf(&text, "- **[%d]** *%s*: %s\n", i+1, r.Kind, r.Reason)
	}
	return text.Bytes()
}
