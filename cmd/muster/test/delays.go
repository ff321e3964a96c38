package test

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"muster/internal/search/cases"
	"muster/sim/machine"
)

// Case is one schedule of a test: a seed, and delays as its load. It has no phases.
type Case = cases.Case[Delays]

// Delays are the delays of a case.
type Delays []machine.VisitDelay

// Moved implements cases.Load. Delays have no times.
func (ds Delays) Moved(func(time.Duration) time.Duration) Delays { return ds }

// Until implements cases.Load.
func (ds Delays) Until(time.Duration) Delays { return ds }

// Total returns the sum of the delays.
func (ds Delays) Total() (total time.Duration) {
	for _, d := range ds {
		total += d.For
	}
	return total
}

// LongestDelay limits a delay.
const LongestDelay = time.Minute

// FormatDelay returns a text such as store.go:88#2=10us.
func FormatDelay(d machine.VisitDelay) string {
	return fmt.Sprintf("%s#%d=%s", d.Site, d.Visit, strings.Replace(d.For.String(), "µ", "u", 1))
}

var delayText = regexp.MustCompile(`^(.+:\d+)#([1-9]\d{0,8})=(.+)$`)

// ParseDelay is the inverse of FormatDelay.
func ParseDelay(text string) (d machine.VisitDelay, err error) {
	parts := delayText.FindStringSubmatch(text)
	if parts == nil {
		return d, fmt.Errorf("must have the form FILE:LINE#VISIT=LENGTH, such as store.go:88#1=10us; got %q", text)
	}
	d.Site = parts[1]
	d.Visit, _ = strconv.Atoi(parts[2]) // it consists of digits
	if d.For, err = time.ParseDuration(parts[3]); err != nil || d.For <= 0 || d.For > LongestDelay {
		return d, fmt.Errorf("the length must be a duration from 1ns to 1m, such as 10us; got %q", parts[3])
	}
	return d, machine.CheckSite(d.Site)
}
