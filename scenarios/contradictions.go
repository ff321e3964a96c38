package scenarios

import (
	"fmt"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// This file finds values that keep a run from doing what its file says. Stored runs may have them, so Validate accepts
// them. Those that depend on the system are in package fit.

// lateTimes refuses the times in a user's load that the run does not reach. given reports whether the file sets a
// field.
func (s Scenario) lateTimes(given func(field string) bool) (wrong []problem) {
	if s.IsBuiltIn() || s.IsReproducer() || s.Applications.Any() { // applications extend the run
		return nil
	}
	l := s.Load
	before := func(field string, value time.Duration, limit string, end time.Duration, otherwise string) {
		if key := field[strings.LastIndexByte(field, '.')+1:]; given(field) && value >= end {
			err := fmt.Errorf("%s is %v, but %s is %v, so %s; it must be less", key, value, limit, end, otherwise)
			wrong = append(wrong, problem{field, err})
		}
	}
	before("load.warm_up", l.WarmUp, "lasts", s.Lasts, "no client starts")
	if l.Stop > 0 && l.OperationsPerSecond > 0 && len(wrong) == 0 {
		before("load.warm_up", l.WarmUp, "stop", l.Stop, "the clients stop before they start")
	}
	before("load.observe_interval", l.ObserveInterval, "lasts", s.Lasts, "no list is observed twice")
	before("load.failover_probe", l.FailoverProbe, "lasts", s.Lasts, "the probe sees no outage")
	before("load.lockstep", l.Lockstep, "lasts", s.Lasts, "no client acts")
	for i, silence := range l.Silences {
		before(fmt.Sprintf("load.silences[%d].from", i), silence.From, "lasts", s.Lasts,
			"the client never falls silent")
	}
	for i, outage := range l.Outages {
		before(fmt.Sprintf("load.outages[%d].from", i), outage.From, "lasts", s.Lasts, "the server never fails")
	}
	before("load.steady_calls.from", l.SteadyCalls.From, "lasts", s.Lasts, "they never begin")
	for i, client := range l.Scripted {
		for j, action := range client.Actions {
			field := fmt.Sprintf("load.scripted[%d].actions[%d].at", i, j)
			before(field, action.At, "lasts", s.Lasts, "the action never takes place")
		}
	}
	return wrong
}

var (
	portOfCall     = regexp.MustCompile(` port ([0-9]+)`)
	numericAddress = regexp.MustCompile(`^[0-9.]+:-?[0-9]+$`)
)

// validateAddresses refuses the ports and addresses in a fault's texts that no machine can have.
func (f Fault) validateAddresses() error {
	if parts := portOfCall.FindStringSubmatch(f.Message()); parts != nil {
		if _, err := strconv.ParseUint(parts[1], 10, 16); err != nil || parts[1][0] == '0' {
			return fmt.Errorf("%s: the port of call must be between 1 and 65535, got %s", f.Kind, parts[1])
		}
	}
	for _, role := range f.Roles() {
		tag, isTag := strings.CutPrefix(string(role), responsiblePrefix)
		if !isTag || !numericAddress.MatchString(tag) {
			continue
		}
		if address, err := netip.ParseAddrPort(tag); err != nil || address.Port() == 0 {
			return fmt.Errorf("%s: role %q: must have an IPv4 address and a port between 1 and 65535", f.Kind, role)
		}
	}
	return nil
}
