package programs

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// ParseTags parses build tags that are separated by commas or spaces, as for go build. It returns them sorted, so that
// a build has one name however it was written.
func ParseTags(list string) ([]string, error) {
	tags := strings.FieldsFunc(list, func(c rune) bool { return c == ',' || unicode.IsSpace(c) })
	for _, tag := range tags {
		if strings.ContainsFunc(tag, func(c rune) bool {
			return !unicode.IsLetter(c) && !unicode.IsDigit(c) && c != '_' && c != '.'
		}) {
			return nil, fmt.Errorf("a build tag must contain only letters, digits, underscores and dots; got %q", tag)
		}
	}
	slices.Sort(tags)
	return slices.Compact(tags), nil
}
