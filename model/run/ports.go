package run

import (
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// portAfterHost matches a port at the start of a text, also in an escaped URL. portField matches one that is stored
// apart from its host, as in {"address":"10.0.0.4","port":8080}.
var (
	portAfterHost = regexp.MustCompile(`^(?::|%3[Aa])(\d+)`)
	portField     = regexp.MustCompile(`(?i)\bport"?\s*[:=]\s*"?(\d+)`)
)

// PortsIn returns the ports that follow the machine's IP address or name in a text of any format, in ascending order.
// If the text is a single entry of a registry that mentions the machine without a port, a field named port counts too.
func (m Machine) PortsIn(text string, isEntry bool) (ports []int) {
	add := func(match []string) {
		if match == nil {
			return
		}
		if port, err := strconv.ParseUint(match[1], 10, 16); err == nil {
			ports = append(ports, int(port))
		}
	}
	ip, _, err := net.SplitHostPort(m.Address)
	if err != nil {
		ip = m.Address
	}
	isDigit := func(c byte) bool { return '0' <= c && c <= '9' }
	isMentioned := false
	for _, host := range []string{ip, m.Name} {
		parts := strings.Split(text, host)
		for i := 1; i < len(parts) && host != ""; i++ {
			before, after := " "+parts[i-1], parts[i]+" "
			if !isDigit(before[len(before)-1]) && !isDigit(after[0]) {
				isMentioned = true
				add(portAfterHost.FindStringSubmatch(after))
			}
		}
	}
	if isEntry && isMentioned && len(ports) == 0 {
		add(portField.FindStringSubmatch(text))
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}
