package worldview

import (
	"fmt"
	"strings"

	"muster/internal/base/words"
	"muster/sim"
)

// maxLosses is how many files of one machine Losses names. The trace has all.
const maxLosses = 3

// Losses describes what the machines' last crashes did to their files, or returns "" if they lost nothing.
func Losses(machines ...*sim.Machine) string {
	var all []string
	for _, m := range machines {
		var parts []string
		losses := m.Losses()
		for i, loss := range losses {
			if i == maxLosses && len(losses) > maxLosses+1 {
				parts = append(parts, fmt.Sprintf("%d more files changed (see the trace)", len(losses)-i))
				break
			}
			parts = append(parts, loss.String())
		}
		if len(parts) > 0 {
			all = append(all, fmt.Sprintf("on %s, %s", m.Name(), words.ListOf(parts)))
		}
	}
	return strings.Join(all, "; ")
}
