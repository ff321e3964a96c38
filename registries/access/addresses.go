package access

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
)

// Addresses is a parsed list of a cluster's nodes.
type Addresses struct {
	// Hosts holds the "host:port" of each node.
	Hosts []string
	// Scheme is "https" if the list asks for TLS, "http" if it asks for plain text, and otherwise empty.
	Scheme string
	// Username and Password are the login that the list contains, if any.
	Username, Password string
}

// ParseAddresses parses a list such as "a:8848,b:8848". An address may start with http://, https://, nats:// or tls://,
// and may contain NAME:PASSWORD@. Errors do not show a login.
func ParseAddresses(text string) (Addresses, error) {
	var list Addresses
	for part := range strings.SplitSeq(text, ",") {
		part = strings.TrimSpace(part)
		address, scheme, ok := parseAddress(part)
		switch {
		case !ok && strings.Contains(text, "@"): // any part of it may be a piece of a password
			return Addresses{}, errors.New("invalid address; list all nodes, as in 10.0.0.1:8848,10.0.0.2:8848, and " +
				"put the login into the environment, or URL-encode it")
		case !ok:
			return Addresses{}, fmt.Errorf("invalid address %q; list all nodes, as in 10.0.0.1:8848,10.0.0.2:8848",
				part)
		case slices.Contains(list.Hosts, address.Host):
			return Addresses{}, fmt.Errorf("%q is given twice; list each node once",
				cmp.Or(scheme, "http")+"://"+address.Host)
		case scheme != "" && list.Scheme != "" && scheme != list.Scheme:
			return Addresses{}, errors.New("some addresses have TLS and some do not; give all nodes the same scheme")
		}
		list.Hosts, list.Scheme = append(list.Hosts, address.Host), cmp.Or(scheme, list.Scheme)
		if name := address.User.Username(); name != "" {
			secret, _ := address.User.Password()
			if list.Username != "" && (name != list.Username || secret != list.Password) {
				return Addresses{}, errors.New("the addresses contain different logins; all nodes must take the same")
			}
			list.Username, list.Password = name, secret
		}
	}
	return list, nil
}

// parseAddress parses one address. scheme is as in Addresses.
func parseAddress(text string) (address *url.URL, scheme string, ok bool) {
	if !strings.Contains(text, "://") {
		text = "//" + text
	}
	address, err := url.Parse(text)
	if err != nil || address.Hostname() == "" || strings.Trim(address.Path, "/") != "" ||
		strings.ContainsAny(text, "?#") {
		return nil, "", false
	}
	switch address.Scheme {
	case "", "nats":
	case "http":
		scheme = "http"
	case "https", "tls":
		scheme = "https"
	default:
		return nil, "", false
	}
	if address.Scheme == "https" && address.Port() == "" {
		address.Host = net.JoinHostPort(address.Hostname(), "443")
	}
	return address, scheme, address.Port() != ""
}

// URLs returns the nodes' base URLs with a scheme. They contain no login.
func (a Addresses) URLs(scheme string) []string {
	var urls []string
	for _, host := range a.Hosts {
		urls = append(urls, scheme+"://"+host)
	}
	return urls
}
