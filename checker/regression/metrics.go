package regression

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"muster/checker/facts"
)

// metric says how to describe a figure, and how much it must grow to raise a suspicion.
type metric struct {
	// phrase has a verb for the changed build's value. CALLS stands for the kind.
	phrase string
	kind   facts.Kind
	// topic is shared by measures that say nearly the same. A sentence uses only one of them.
	topic string
	// A suspicion needs a growth by share of the base's value, and by step in the figure's unit. Figures without a step
	// depend too much on single calls to raise one.
	share, step float64
	// order puts causes before their effects. Failures have the order 0.
	order int
	// erratic is set if a few blocked clients decide the figure, so that runs of one build differ many times over.
	erratic bool
}

// elections is a topic. ofNodes ends the name of a figure that adds up the outages of single nodes.
const (
	elections = "election"
	ofNodes   = "_nodes_ms"
)

var erratic = regexp.MustCompile(`_unavailable_|_latency_p9|_count$|^failover_ms$`)

// metrics has the figures of measure.Figures.Values, by name.
var metrics = func() map[string]metric {
	all, order := map[string]metric{}, -100
	add := func(name, topic string, share, step float64, phrase string) {
		order++
		all[name] = metric{phrase, facts.PersistentWrite, topic, share, step, order, erratic.MatchString(name)}
	}
	addKinds := func(suffix, topic string, share, step float64, phrase string) {
		for _, kind := range facts.Kinds {
			name := string(kind) + suffix
			add(name, topic, share, step, phrase)
			m := all[name]
			m.kind = kind
			all[name] = m
		}
	}
	add("election_ms", elections, 0.5, 1000, "elections take %s")
	add("first_election_ms", elections, 0.5, 2000, "the first election takes %s")
	add("expiry_unhealthy_max_ms", "expiry", 0.2, 3000, "silent instances stay healthy for %s")
	add("expiry_removed_max_ms", "expiry", 0.2, 3000, "silent instances stay listed for %s")
	order = 0
	add("request_outage_total_ms", "requests", 0.5, 2000, "requests to the consumers fail for %s")
	add("request_failed_count", "requests", 0.5, 10, "%s requests to the consumers fail")
	add("request_outage_longest_ms", "requests", 0.5, 2000, "the longest outage of requests lasts %s")
	add("request_latency_p50_ms", "request latency", 0.25, 1, "requests to the consumers take %s")
	add("request_latency_p99_ms", "request latency", 0, 0, "the slowest 1 %% of requests take %s")
	add("probe_outage_longest_ms", "outage", 0.5, 1000, "failover takes %s")
	add("silent_nodes_ms", "outage", 0.25, 2000, "nodes answer no polls for %s")
	addKinds("_unavailable_total_ms", "outage", 0.5, 3000, "CALLS are unavailable for %s")
	add("probe_outage_nodes_ms", "outage", 0.5, 5000, "individual nodes accept no CALLS for %s")
	addKinds("_unavailable_nodes_ms", "outage", 1, 10_000, "CALLS fail at individual nodes for %s")
	add("push_delay_p50_ms", "push", 0.5, 100, "pushes take %s")
	add("push_delay_max_ms", "push", 0.5, 3000, "the slowest push takes %s")
	add("missing_instance_seconds", "live", 0.5, 1, "live instances are missing for %s")
	add("unhealthy_instance_seconds", "live", 0.5, 1, "live instances are listed as unhealthy for %s")
	add("dead_instance_seconds", "dead", 0.5, 1, "dead instances stay listed for %s")
	add("stale_instance_seconds", "stale", 0.5, 1, "instances are stale for %s")
	// This is the end of the last late list, so it jumps by many seconds as one instance exceeds its bound. The
	// instance-seconds say for how long lists were out of date.
	add("convergence_ms", "convergence", 0, 0, "convergence after the last fault takes %s")
	addKinds("_latency_p50_ms", "latency", 0.25, 1, "CALLS take %s")
	addKinds("_refused_count", "outage", 1, 20, "%s CALLS fail")
	addKinds("_ok_count", "outage", 0.5, 20, "%s CALLS succeed")
	addKinds("_latency_p95_ms", "latency", 1, 50, "the slowest 5 %% of CALLS take %s")
	addKinds("_latency_p99_ms", "latency", 0, 0, "the slowest 1 %% of CALLS take %s")
	addKinds("_latency_max_ms", "latency", 0, 0, "the slowest of the CALLS takes %s")
	addKinds("_unavailable_longest_ms", "outage", 0, 0, "the longest outage of CALLS lasts %s")
	add("failover_ms", "outage", 1, 3000, "clients write again %s after losing the leader")
	return all
}()

// amount formats a value of a figure to two or three digits: "9.8 s", "120 ms", "14 instance-seconds".
func amount(value float64, unit string) string {
	switch {
	case unit == "ms" && (value >= 1000 || value == 0):
		value, unit = value/1000, "s"
	case unit == "operations":
		unit = ""
	}
	text := fmt.Sprintf("%.0f", value)
	if value < 1 {
		text = strconv.FormatFloat(value, 'g', 2, 64)
	} else if value < 100 {
		text = strings.TrimSuffix(fmt.Sprintf("%.1f", value), ".0")
	}
	return strings.TrimSpace(text + " " + unit)
}
