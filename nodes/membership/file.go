package membership

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"unicode"

	"muster/model/text"
	"muster/nodes/rpc"
)

// The limits of a member list.
const (
	maxListBytes = 1 << 20
	maxListed    = 1000
)

// ReadList reads a file like Nacos's cluster.conf. Addresses are separated by newlines or commas, and # starts a
// comment. See ParseList.
func ReadList(path, port string) ([]string, error) {
	content, err := text.ReadAtMost(path, maxListBytes)
	if err != nil {
		return nil, fmt.Errorf("read the member list: %w", err)
	}
	listed, err := ParseList(string(content), port)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return listed, nil
}

// ParseList parses a member list as Nacos does (MemberUtil.singleParse). port is the default port. Duplicates are
// dropped. A suffix such as ?raft_port= is ignored, because the Raft port is derived.
func ParseList(content, port string) (listed []string, err error) {
	lines := strings.Split(content, "\n")
	for number, line := range lines {
		line, _, _ = strings.Cut(line, "#")
		for _, item := range strings.FieldsFunc(line, func(c rune) bool { return c == ',' || c == ';' || c == '，' }) {
			if item = strings.TrimSpace(item); item == "" {
				continue
			}
			address, err := parseAddress(item, port)
			switch {
			case err != nil && len(lines) > 1:
				return nil, fmt.Errorf("line %d: %w", number+1, err)
			case err != nil:
				return nil, err
			case slices.Contains(listed, address):
			case len(listed) == maxListed:
				return nil, fmt.Errorf("too many members are listed; the limit is %d", maxListed)
			default:
				listed = append(listed, address)
			}
		}
	}
	if len(listed) == 0 {
		return nil, errors.New("no members are listed; write one ip:port per line, for example 10.0.0.1:8848")
	}
	return listed, nil
}

// parseAddress returns a member as "host:port". The host is not normalized, because it is part of the Raft id.
func parseAddress(item, port string) (string, error) {
	host, _, _ := strings.Cut(item, "?")
	host = strings.Replace(host, "：", ":", 1)
	if named, its, err := net.SplitHostPort(host); err == nil && !strings.ContainsFunc(its, unicode.IsSpace) {
		host, port = named, its
	}
	host = strings.Trim(host, "[]")
	if _, err := netip.ParseAddr(host); err != nil && !isHostName(host) {
		return "", fmt.Errorf("member %q must be ip:port or name:port, for example 10.0.0.1:8848; comments start "+
			"with #",
			item)
	}
	address := net.JoinHostPort(host, port)
	for _, offset := range []int{rpc.RaftOffset, rpc.ClusterOffset} {
		if _, err := rpc.Offset(address, offset); err != nil {
			return "", err
		}
	}
	return address, nil
}

// isHostName reports whether host can be a host name. Without a letter it is a malformed IP address.
func isHostName(host string) bool {
	odd := func(c rune) bool {
		return !unicode.IsLetter(c) && !unicode.IsDigit(c) && !strings.ContainsRune(".-_", c)
	}
	return !strings.ContainsFunc(host, odd) && strings.ContainsFunc(host, unicode.IsLetter)
}
