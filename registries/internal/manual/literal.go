package manual

import "strings"

// Bracketed reports whether a value is one list or object, such as ["a", "b"]. A value that continues after its closing
// bracket is not, because in a server's file the rest would set further keys.
func Bracketed(value string) bool {
	if !strings.HasPrefix(value, "[") && !strings.HasPrefix(value, "{") {
		return false
	}
	depth, quoted := 0, false
	for i := 0; i < len(value); i++ {
		switch c := value[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			if depth--; depth == 0 {
				return i == len(value)-1
			}
		}
	}
	return false
}
