package reports

import (
	"fmt"

	"muster/checker/account"
	"muster/reports/opening"
)

// missing describes the longest absence of live instances at nodes or subscribers: "3 at n1 for 12 s".
func (r Result) missing() string {
	var longest account.Harm
	if r.Figures.Account != nil {
		for _, h := range r.Figures.Account.Harms {
			if h.Kind == "missing" && h.Count > 0 && h.Length >= longest.Length {
				longest = h
			}
		}
	}
	switch {
	case r.Run.Interrupted != "":
		return "interrupted"
	case longest.Count > 0:
		return fmt.Sprintf("%d at %s for %s", longest.Count, opening.PlaceOf(longest), opening.Length(longest.Length))
	case r.Figures.Living > 0:
		return "none"
	}
	return "–"
}
