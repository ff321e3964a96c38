package scenarios

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"muster/model/run"
)

// Preempt delays goroutines of machines at sites that the seed chooses. Set Share, Delay or Site in the result to
// override the defaults.
func Preempt(roles ...Role) Fault { return Fault{Kind: run.KindPreempt, On: roles} }

// PreemptOff undoes Preempt. It also cancels each DelayAt whose site has not been reached.
func PreemptOff(roles ...Role) Fault { return Fault{Kind: run.KindPreemptOff, On: roles} }

// DelayAt delays the next goroutine that reaches a site, such as "store.go:88", by d.
func DelayAt(role Role, site string, d time.Duration) Fault {
	return Fault{Kind: run.KindDelay, On: []Role{role}, Parameters: Parameters{Site: site, Delay: d}}
}

// Sites splits Site at its commas, and trims spaces. It returns nil if Site is empty.
func (m Parameters) Sites() (sites []string) {
	if m.Site == "" {
		return nil
	}
	for site := range strings.SplitSeq(m.Site, ",") {
		sites = append(sites, strings.TrimSpace(site))
	}
	return sites
}

// checkSites validates Site.
func (f Fault) checkSites() error {
	switch sites := f.Sites(); {
	case len(sites) == 0:
		return errors.New("site is missing; give a file and a line, such as store.go:88")
	case len(sites) > 1 && f.Kind.HasOnly(run.DelaysGoroutine):
		return fmt.Errorf("site must be a single one, got %q; use a step for each", f.Site)
	}
	var wrong []error
	for _, site := range f.Sites() {
		wrong = append(wrong, checkSite(site))
	}
	return errors.Join(wrong...)
}

// checkSite is the rule of sim.CheckSite, which this package must not import.
func checkSite(site string) error {
	file, line, hasLine := strings.Cut(site, ":")
	number, err := strconv.Atoi(line)
	if strings.Trim(file, "/") == "" || strings.ContainsAny(file, ", \t\r\n") ||
		hasLine && (err != nil || number < 1 || !strings.HasSuffix(file, ".go")) {
		return fmt.Errorf("invalid site %q: must be a line such as store.go:88, a file, a folder or a module", site)
	}
	return nil
}
