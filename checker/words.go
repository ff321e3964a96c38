package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model"
)

// seconds formats a time: "12.345 s".
func seconds(d time.Duration) string { return fmt.Sprintf("%.3f s", d.Seconds()) }

// counted formats a count: "1 operation", "2 operations".
func counted(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// listOf joins names: "n1, n2 and n3".
func listOf(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:len(names)-1], ", ") + " and " + names[len(names)-1]
}

// mostNames is how many names a sentence lists.
const mostNames = 5

// someOf lists distinct names in order, and counts those that are too many: "e1, e2, e3 and 7 others".
func someOf(names []string) string {
	if names = sortedNames(names); len(names) > mostNames {
		const shown = 3
		names = append(names[:shown], fmt.Sprintf("%d others", len(names)-shown))
	}
	return listOf(names)
}

// sortedNames returns distinct names, with "n2" before "n10".
func sortedNames(names []string) []string {
	stem := func(name string) string { return strings.TrimRight(name, "0123456789") }
	return slices.Compact(slices.SortedFunc(slices.Values(names), func(a, b string) int {
		return cmp.Or(strings.Compare(stem(a), stem(b)), cmp.Compare(len(a), len(b)), strings.Compare(a, b))
	}))
}

// were returns the verb for a number of subjects.
func were(n int) string {
	if n == 1 {
		return "was"
	}
	return "were"
}

// capitalized turns the first letter of ASCII text into a capital.
func capitalized(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// period formats how long something lasted: "from 15.0 s to 36.0 s", or "at 15.0 s".
func period(s span) string {
	if tenths(s.from) == tenths(s.to) {
		return "at " + tenths(s.from)
	}
	return fmt.Sprintf("from %s to %s", tenths(s.from), tenths(s.to))
}

// amid formats when several things occurred: "between 15.0 s and 36.0 s", or "at 15.0 s".
func amid(s span) string {
	if tenths(s.from) == tenths(s.to) {
		return "at " + tenths(s.from)
	}
	return fmt.Sprintf("between %s and %s", tenths(s.from), tenths(s.to))
}

// tenths formats a time for a story: "15.4 s".
func tenths(t time.Duration) string { return fmt.Sprintf("%.1f s", t.Seconds()) }

// bound formats a limit without trailing zeros: "15 s", "2.5 s".
func bound(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) + " s" }

// between formats an interval: "12.000–12.034 s".
func between(from, to time.Duration) string {
	if to == never {
		return fmt.Sprintf("%.3f s, no answer", from.Seconds())
	}
	return fmt.Sprintf("%.3f–%.3f s", from.Seconds(), to.Seconds())
}

// listsAs phrases what a node shows of an instance. The empty string means that the instance is absent.
func listsAs(key model.InstanceKey, shows string) string {
	if shows == "" {
		return "does not list " + key.String()
	}
	return fmt.Sprintf("lists %s with %s", key, shows)
}
