package reports

import (
	"fmt"
	"strings"

	"muster/checker/verdict"
)

// milliseconds formats a time with a non-breaking space before the unit. From 1 s on the unit is seconds.
func milliseconds(ms float64) string {
	switch {
	case verdict.IsNever(ms):
		return verdict.NeverRecovered
	case ms == 0:
		return "0\u00a0s"
	case ms >= 1000:
		return fmt.Sprintf("%.2f\u00a0s", ms/1000)
	}
	return strings.TrimSuffix(fmt.Sprintf("%#.3g", ms), ".") + "\u00a0ms"
}

// figureName returns a figure's display name, without its unit.
func figureName(name string) string {
	return strings.ReplaceAll(strings.TrimSuffix(name, "_ms"), "_", " ")
}
