package manual

import "strings"

// Flag is a Manual.Parse for flags such as --name=value and --name value.
func Flag(arguments []string) (name, value string, length int) {
	if !strings.HasPrefix(arguments[0], "-") {
		return "", "", 0
	}
	name, value, assigns := strings.Cut(strings.TrimLeft(arguments[0], "-"), "=")
	if assigns || len(arguments) == 1 || strings.HasPrefix(arguments[1], "-") {
		return name, value, 1
	}
	return name, arguments[1], 2
}
