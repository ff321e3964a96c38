package dependency

import "regexp"

// Host is a machine that may provide a service.
type Host struct{ Name, IP string }

// In reports whether a text about a service, in any format, contains the host's IP address or name. A name that is also
// a word of the service's name counts only with a port, because keys and messages contain the service's name anyway.
func (h Host) In(text, service string) bool {
	name := `(^|[^\w-])` + regexp.QuoteMeta(h.Name)
	end := `($|[^\w-])`
	if regexp.MustCompile(name + end).MatchString(service) {
		end = `:\d`
	}
	return regexp.MustCompile(`(^|\D)` + regexp.QuoteMeta(h.IP) + `($|\D)|` + name + end).MatchString(text)
}
