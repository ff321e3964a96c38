package checker

import (
	"fmt"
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
