package discovery

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model/run"
	"muster/model/words"
)

// The limits of a quotation: its lines, the characters of each, and how long before a failure it may begin.
const (
	quotedLines  = 2
	quotedLength = 200
	quotedBefore = 15 * time.Second
)

// Lines that report trouble are the most relevant, and then those about discovery.
var (
	ofTrouble   = regexp.MustCompile(`(?i)error|fail|fatal|panic|exception|refused|timeout|timed out|unavailable|warn`)
	ofDiscovery = regexp.MustCompile(`(?i)regist|lease|listen|provider|instance|endpoint|shut|drain|watch|resolv`)
)

// quoteOutput returns the most relevant lines that an application printed in a period or shortly before, in order.
func quoteOutput(in history.Input, machine string, during facts.Span) (quoted []string) {
	lines := slices.DeleteFunc(slices.Clone(in.Logs[machine]), func(line run.LogLine) bool {
		isStackFrame := strings.TrimLeft(line.Text, " \t") != line.Text
		return line.T < during.From-quotedBefore || line.T > during.To || line.Text == "" || isStackFrame
	})
	const maxCandidates = 2000 // a program may print a line for each request
	next, _ := slices.BinarySearchFunc(lines, during.From, func(line run.LogLine, at time.Duration) int {
		return cmp.Compare(line.T, at)
	})
	lines = lines[max(0, next-maxCandidates/2):min(len(lines), next+maxCandidates/2)]
	slices.SortStableFunc(lines, func(a, b run.LogLine) int {
		return cmp.Compare((a.T - during.From).Abs(), (b.T - during.From).Abs())
	})
	var chosen []run.LogLine
	seen := map[string]bool{}
	for _, isRelevant := range []func(string) bool{ofTrouble.MatchString, ofDiscovery.MatchString} {
		for _, line := range lines {
			if len(chosen) < quotedLines && isRelevant(line.Text) && !seen[words.Generalized(line.Text)] {
				seen[words.Generalized(line.Text)] = true
				chosen = append(chosen, line)
			}
		}
	}
	if len(chosen) == 0 {
		chosen = lines[:min(len(lines), 1)]
	}
	slices.SortStableFunc(chosen, func(a, b run.LogLine) int { return cmp.Compare(a.T, b.T) })
	for _, line := range chosen {
		text := words.OneLine(words.Elided(strings.ToValidUTF8(line.Text, "\uFFFD"), quotedLength))
		quoted = append(quoted, fmt.Sprintf("%s printed at %s: %s", machine, words.Tenths(line.T), text))
	}
	return quoted
}
