package network

import (
	"fmt"
	"net/netip"
	"strings"

	"golang.org/x/net/dns/dnsmessage"
)

// timeToLive is the TTL of answers, in seconds. Go's resolver does not cache.
const timeToLive = 1

// Answer answers a DNS query. It serves A and PTR records. Other types get an empty answer, and unknown names NXDOMAIN.
// If failing is true, every query gets SERVFAIL.
func (t *Names) Answer(question []byte, failing bool) ([]byte, error) {
	var parser dnsmessage.Parser
	header, err := parser.Start(question)
	if err != nil {
		return nil, fmt.Errorf("parsing a DNS query: %w", err)
	}
	asked, err := parser.Question()
	if err != nil {
		return nil, fmt.Errorf("parsing a DNS query: %w", err)
	}
	if header.Response {
		return nil, fmt.Errorf("the DNS query for %s is marked as a response", asked.Name)
	}
	answers, code := t.resources(asked)
	if failing {
		answers, code = nil, dnsmessage.RCodeServerFailure
	}
	message := dnsmessage.Message{
		Header: dnsmessage.Header{ID: header.ID, Response: true, RecursionDesired: header.RecursionDesired,
			RecursionAvailable: true,
			RCode:              code},
		Questions: []dnsmessage.Question{asked},
		Answers:   answers,
	}
	packed, err := message.Pack()
	if err != nil {
		return nil, fmt.Errorf("answering the DNS query for %s: %w", asked.Name, err)
	}
	return packed, nil
}

// resources returns the records and the response code for a question.
func (t *Names) resources(q dnsmessage.Question) ([]dnsmessage.Resource, dnsmessage.RCode) {
	var answers []dnsmessage.Resource
	add := func(body dnsmessage.ResourceBody) {
		answers = append(answers, dnsmessage.Resource{
			Header: dnsmessage.ResourceHeader{Name: q.Name, Class: dnsmessage.ClassINET, TTL: timeToLive},
			Body:   body,
		})
	}
	if address, ok := reversed(q.Name.String()); ok {
		names := t.Names(address)
		if len(names) == 0 {
			return nil, dnsmessage.RCodeNameError
		}
		for _, name := range names[:min(len(names), 4)] { // more might not fit
			if pointer, err := dnsmessage.NewName(name + "."); err == nil && q.Type == dnsmessage.TypePTR {
				add(&dnsmessage.PTRResource{PTR: pointer})
			}
		}
		return answers, dnsmessage.RCodeSuccess
	}
	addresses := t.Addresses(q.Name.String())
	if len(addresses) == 0 {
		return nil, dnsmessage.RCodeNameError
	}
	if q.Type == dnsmessage.TypeA {
		for _, a := range addresses {
			add(&dnsmessage.AResource{A: a.As4()})
		}
	}
	return answers, dnsmessage.RCodeSuccess
}

// reversed parses a reverse lookup name, such as 1.0.0.10.in-addr.arpa. for 10.0.0.1.
func reversed(name string) (netip.Addr, bool) {
	digits, found := strings.CutSuffix(strings.ToLower(name), ".in-addr.arpa.")
	if !found {
		return netip.Addr{}, false
	}
	a, err := netip.ParseAddr(digits)
	if err != nil || !a.Is4() {
		return netip.Addr{}, false
	}
	b := a.As4()
	return netip.AddrFrom4([4]byte{b[3], b[2], b[1], b[0]}), true
}
