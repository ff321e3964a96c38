package sim

import (
	"fmt"
	"math"
	"strings"

	"muster/model/words"
)

// maxLosses is how many files of one machine a brief description names.
const maxLosses = 3

// Losses describes what the machines' last crashes did to their files. brief is "" if they lost nothing. complete is ""
// unless brief leaves files out.
func Losses(machines ...*Machine) (brief, complete string) {
	brief = describeLosses(machines, maxLosses)
	if complete = describeLosses(machines, math.MaxInt); complete == brief {
		return brief, ""
	}
	return brief, complete
}

func describeLosses(machines []*Machine, maxFiles int) string {
	var all []string
	for _, m := range machines {
		var parts []string
		losses := m.Losses()
		for i, loss := range losses {
			if i == maxFiles && len(losses)-i > 1 {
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
