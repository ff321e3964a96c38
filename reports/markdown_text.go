package reports

import (
	"fmt"
	"strings"

	"muster/model/text"
	"muster/model/words"
)

// longestCell is the number of characters at which a text in Markdown is cut. A program's line may have any length.
const longestCell = 2000

// cell escapes a text for Markdown, in a table or outside.
func cell(plain string) string { return text.Markdown(words.Elided(plain, longestCell)) }

// codeSpan returns a text as code, outside a table.
func codeSpan(plain string) string { return text.MarkdownCode(plain) }

// codeCell returns a text as code in a table's cell.
func codeCell(plain string) string { return strings.ReplaceAll(codeSpan(plain), "|", `\|`) }

// summaryLimit is the size of the largest Markdown report, in bytes. GitHub drops a step's whole summary above 1 MiB,
// and a step may write three reports; see packaging/ci.
const summaryLimit = 320 << 10

// bounded cuts a report after the last line that fits into summaryLimit, and says where the rest is. Reports put what
// failed first.
func bounded(report, rest string) string {
	if len(report) <= summaryLimit {
		return report
	}
	const room = 1 << 10 // for the note
	kept := report[:strings.LastIndexByte(report[:summaryLimit-room], '\n')+1]
	omitted := strings.Count(strings.TrimSpace(report[len(kept):]), "\n") + 1
	if strings.Count(kept, "<details") > strings.Count(kept, "</details>") {
		kept += "\n</details>\n"
	}
	return fmt.Sprintf("%s\n**%s left out**, to fit a job summary. %s\n\n", kept,
		words.Plural(omitted, "more line is", "more lines are"), rest)
}

// markdownList returns lines as a list that an empty line follows, or "" if there are none.
func markdownList(lines []string) (text string) {
	for _, line := range lines {
		text += "- " + cell(line) + "\n"
	}
	if text != "" {
		text += "\n"
	}
	return text
}
