package applications

import (
	"net"
	"strings"

	"muster/model/run"
)

// Named returns the names of the providers that a text about a service mentions, in the order of machines. The text may
// have any format; see [Mentions].
func Named(text, service string, machines []run.Machine) (names []string) {
	for _, m := range machines {
		if m.Role == run.RoleProvider && Mentions(text, service, m) {
			names = append(names, m.Name)
		}
	}
	return names
}

// Mentions reports whether a text about a service contains a machine's IP address or name. A name that is also a word
// of the service's name counts only with a port, because keys and messages contain the service's name anyway.
func Mentions(text, service string, m run.Machine) bool {
	ip := m.Address
	if host, _, err := net.SplitHostPort(ip); err == nil {
		ip = host
	}
	isAnything := func(string) bool { return true }
	isPort := func(rest string) bool { return len(rest) > 1 && rest[0] == ':' && isDigit(rest[1]) }
	follows := isAnything
	if containsWord(service, m.Name, isInName, isAnything) {
		follows = isPort
	}
	return containsWord(text, ip, isDigit, isAnything) || containsWord(text, m.Name, isInName, follows)
}

// containsWord reports whether a word occurs in a text with no adjacent character that continues it, and before a rest
// that follows accepts.
func containsWord(text, word string, continues func(byte) bool, follows func(rest string) bool) bool {
	for from := 0; word != ""; from++ {
		at := strings.Index(text[from:], word)
		if at < 0 {
			break
		}
		from += at
		rest := text[from+len(word):]
		begins, ends := from == 0 || !continues(text[from-1]), rest == "" || !continues(rest[0])
		if begins && ends && follows(rest) {
			return true
		}
	}
	return false
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func isInName(c byte) bool {
	isLetter := 'a' <= c|0x20 && c|0x20 <= 'z'
	return isLetter || isDigit(c) || c == '_' || c == '-'
}
