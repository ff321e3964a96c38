// Package words formats counts, times and names in the same way for verdicts and reports.
package words

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Seconds formats a time: "12.345 s".
func Seconds(d time.Duration) string { return fmt.Sprintf("%.3f s", d.Seconds()) }

// Counted formats a count: "1 operation", "2 operations".
func Counted(n int, noun string) string { return Plural(n, noun, noun+"s") }

// Plural is like Counted for a phrase whose plural is not formed by an s: "1 verdict fails", "2 verdicts fail".
func Plural(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// ListOf joins names: "n1, n2 and n3".
func ListOf(names []string) string { return joined(names, " and ") }

// Either joins alternatives: "n1, n2 or n3".
func Either(names []string) string { return joined(names, " or ") }

func joined(names []string, beforeLast string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:len(names)-1], ", ") + beforeLast + names[len(names)-1]
}

// Duration formats a time exactly, in the largest unit that needs no fraction: "1 h", "90 min", "2.5 s".
func Duration(d time.Duration) string {
	switch {
	case d != 0 && d%time.Hour == 0:
		return fmt.Sprintf("%d h", d/time.Hour)
	case d.Abs() > time.Minute && d%time.Minute == 0:
		return fmt.Sprintf("%d min", d/time.Minute)
	}
	return Bound(d)
}

// SortedNames returns distinct names, with "n2" before "n10".
func SortedNames(names []string) []string {
	stem := func(name string) string { return strings.TrimRight(name, "0123456789") }
	return slices.Compact(slices.SortedFunc(slices.Values(names), func(a, b string) int {
		return cmp.Or(strings.Compare(stem(a), stem(b)), cmp.Compare(len(a), len(b)), strings.Compare(a, b))
	}))
}

// Tenths formats a time for a sentence: "15.4 s".
func Tenths(t time.Duration) string { return fmt.Sprintf("%.1f s", t.Seconds()) }

// Bound formats a limit without trailing zeros: "15 s", "2.5 s". From a second on, it rounds to milliseconds.
func Bound(d time.Duration) string {
	if d.Abs() >= time.Second {
		d = d.Round(time.Millisecond)
	}
	return strconv.FormatFloat(float64(d)/1e9, 'f', -1, 64) + " s" // d.Seconds() rounds twice: 14.524000000000001
}
