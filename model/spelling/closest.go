package spelling

import "strings"

// Closest returns the name from which typed differs least, if that is by a slip of the hand: by its case and
// separators, and by up to two characters in a long name. Otherwise it returns "". Use it where names is not complete.
func Closest(typed string, names []string) (closest string) {
	if len(typed) > longestName {
		return ""
	}
	const shortName = 12
	plain := strings.NewReplacer("-", "", "_", "", ".", "")
	typed, least := plain.Replace(strings.ToLower(typed)), 3
	for _, name := range names {
		d := distance(typed, plain.Replace(strings.ToLower(name)))
		if d < least && (d < 2 || len(name) > shortName) {
			closest, least = name, d
		}
	}
	return closest
}
