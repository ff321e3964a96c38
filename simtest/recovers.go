package simtest

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/internal/harness/simtestcore"
	"muster/model/run"
	"muster/scenarios"
)

// Service describes who provides and who consumes a service, for [Registry.Recovers].
type Service struct {
	// Name is the service's name in the registry.
	Name string
	// Providers register the service. Consumers keep a list of its providers; there may be none.
	Providers, Consumers []*Machine
	// Log or URL says where a consumer shows its list, as IP addresses or host names in any format. Log is a text such
	// as "providers:"; the list is what follows it in the consumer's last line of output that has it. URL is where the
	// consumer serves the list, without the host, as in ":8080/debug/providers".
	Log, URL string
}

// Recovers checks that service discovery works again after faults. Call it once they are undone. It lets the time d
// pass, and ends the test with a failure unless then
//   - every running node of the registry lists every running provider, and
//   - every running consumer has the same providers in its list as the registry.
//
// A list that no longer changes may happen to be right. So if there are consumers, Recovers then kills the first
// running provider, and later restarts it. Each time, the lists must follow within d.
//
// An empty list of the registry is not compared, because clients such as nacos-sdk-go keep their last one on purpose.
// It therefore takes two providers to detect a list that no longer changes.
func (r *Registry) Recovers(d time.Duration, s Service) {
	w := r.world
	w.Helper()
	if err := s.validate(d); err != nil {
		w.Fatalf("checking the recovery of %q: %v", s.Name, err)
	}
	w.Run(d)
	r.await(s, 0, fmt.Sprintf("after %v without faults", d), nil)
	providers := w.running(s.Providers)
	if len(providers) == 0 {
		w.Fatalf("checking the recovery of %q: none of its providers is running", s.Name)
	}
	if len(s.Consumers) == 0 {
		return
	} else if len(w.running(s.Consumers)) == 0 {
		w.Fatalf("checking the recovery of %q: none of its consumers is running", s.Name)
	}
	changed := providers[0]
	w.must(scenarios.Kill(changed.role()), "kill "+changed.Name()+", to see whether the lists follow", nil)
	r.await(s, d, fmt.Sprintf("%v after %s was killed", d, changed.Name()), changed)
	changed.Restart()
	r.await(s, d, fmt.Sprintf("%v after %s was restarted", d, changed.Name()), nil)
}

func (s Service) validate(d time.Duration) error {
	switch {
	case d <= 0:
		return fmt.Errorf("the duration must be positive, got %v", d)
	case s.Name == "" || len(s.Providers) == 0:
		return errors.New("a Service must have a Name and Providers")
	case len(s.Consumers) > 0 && (s.Log == "") == (s.URL == ""):
		return errors.New("a Service with Consumers must have either Log or URL, to say where they show their lists")
	case s.URL != "" && !strings.HasPrefix(s.URL, ":") && !strings.HasPrefix(s.URL, "/"):
		return fmt.Errorf(`the URL must have no scheme and no host, as in ":8080/providers"; got %q`, s.URL)
	}
	return nil
}

// await waits up to d until the lists are right, and the registry has dropped the provider gone, if that is not nil.
// A registration may have no lease, so only wrong lists are a failure. when describes the end of the wait.
func (r *Registry) await(s Service, d time.Duration, when string, gone *Machine) {
	w := r.world
	w.Helper()
	for end := w.Now() + d; ; w.Run(min(time.Second, max(end-w.Now(), 0))) {
		late := w.Now() >= end
		listed, wrong := r.compare(s)
		switch {
		case wrong == nil && !slices.Contains(listed, gone):
			return
		case wrong == nil && late:
			w.note(r.kind.Name, "still lists", gone.Name(), when+", so the consumers had no change to follow")
			return
		case late:
			v := violated(simtestcore.Eventually,
				"Some time after the last fault, every living provider is listed, and every consumer's list equals "+
					"the registry's.", wrong.kind, w.Now(), when+", "+wrong.text)
			v.Cause = wrong.cause
			w.Fatal(v)
		}
	}
}

// discrepancy is a reason why discovery does not work. kind is the same for all of its sort.
type discrepancy struct {
	cause      checker.Cause
	kind, text string
}

// compare returns the providers that the registry lists, and the first thing that is wrong, if any.
func (r *Registry) compare(s Service) (listed []*Machine, _ *discrepancy) {
	w := r.world
	nodes := w.running(r.machines)
	if len(nodes) == 0 {
		return nil, &discrepancy{checker.CauseRefused, "registry", "no node of " + r.kind.Name + " is running"}
	}
	for i, node := range nodes {
		entries, err := r.entries(node, s.Name)
		if err != nil {
			return nil, &discrepancy{checker.CauseRefused, "registry",
				fmt.Sprintf("the registry fails: %s: %v", node.Name(), err)}
		}
		own := s.providersIn(strings.Join(entries, "\n"))
		for _, m := range w.running(s.Providers) {
			if !slices.Contains(own, m) {
				return nil, &discrepancy{checker.CauseMissing, "provider",
					fmt.Sprintf("%s (%s) is running, but is not listed: "+
						"the entries of %q on %s are %q", m.Name(), m.ip(), s.Name, node.Name(), entries)}
			}
		}
		if i > 0 && !slices.Equal(own, listed) {
			return nil, &discrepancy{checker.CauseDiverged, "registry",
				fmt.Sprintf("the registry is inconsistent: %s lists %v, but %s %v",
					nodes[0].Name(), namesOf(listed), node.Name(), namesOf(own))}
		}
		listed = own
	}
	if len(listed) == 0 {
		return nil, nil
	}
	for _, m := range w.running(s.Consumers) {
		text, err := s.listOf(m)
		if err != nil {
			return nil, &discrepancy{checker.CauseRefused, "no list",
				fmt.Sprintf("%s shows no list: %v", m.Name(), err)}
		}
		if own := s.providersIn(text); !slices.Equal(own, listed) {
			return nil, &discrepancy{checker.CauseStale, "consumer",
				fmt.Sprintf("%s has a stale list: it has %v, but %s lists %v%s",
					m.Name(), namesOf(own), r.kind.Name, namesOf(listed), r.compactionHint())}
		}
	}
	return listed, nil
}

// compactionHint explains a stale list if Chaos has compacted etcd.
func (r *Registry) compactionHint() string {
	r.world.Sim()
	compacted := func(s run.Injection) bool { return s.Kind == compaction && s.Bit }
	if !slices.ContainsFunc(r.world.injector.Injections(), compacted) {
		return ""
	}
	return " (etcd's client does not resume a compacted watch: its caller must read the list again)"
}

func (s Service) providersIn(text string) []*Machine {
	return slices.DeleteFunc(slices.Clone(s.Providers), func(m *Machine) bool { return !m.isIn(text, s.Name) })
}

// longestList limits the response that holds a consumer's list, in bytes.
const longestList = 1 << 20

// listOf returns the text in which a consumer shows its list.
func (s Service) listOf(consumer *Machine) (string, error) {
	w := consumer.world
	if s.Log != "" {
		w.Sim()
		for _, line := range slices.Backward(w.record.Lines) {
			if line.Machine != consumer.Name() || line.Boot != consumer.machine.BootNumber() {
				continue
			}
			if _, list, ok := strings.Cut(line.Text, s.Log); ok {
				return list, nil
			}
		}
		return "", fmt.Errorf("it has printed no line with %q since its start", s.Log)
	}
	client := w.HTTP()
	client.Timeout = askLimit
	defer client.CloseIdleConnections()
	address := "http://" + consumer.Name() + s.URL
	response, err := client.Get(address)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("GET %s: %s", address, response.Status)
	}
	list, err := io.ReadAll(io.LimitReader(response.Body, longestList))
	return string(list), err
}
