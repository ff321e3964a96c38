package apidiff

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"muster/internal/harness/requests"
	"muster/model"
	"muster/scenarios"
)

// unserved are the statuses for a route that a node does not have.
var unserved = []int{http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusGone, http.StatusNotImplemented}

// served returns the grammar for the routes and protocols that either build serves.
func (c *Comparison) served(ctx context.Context) (requests.Cluster, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.grammar != nil {
		return *c.grammar, nil
	}
	var routes []string
	if c.options.Protocol != model.GRPC {
		routes = requests.Routes()
	}
	// Without parameters, a route that exists fails in another way than one that does not, and changes nothing.
	var probes []named
	for _, route := range routes {
		method, path, _ := strings.Cut(route, " ")
		probes = append(probes, single(fmt.Sprintf(`{"request":{"method":%q,"path":%q}}`, method, path)))
	}
	probes = append(probes, single(`{"conn":"a","open":{"setup":{}}}`))
	base, changed, err := c.play(ctx, trial{}, probes)
	if err != nil {
		return requests.Cluster{}, err
	}
	if base.exit != "" && base.requests == 0 {
		return requests.Cluster{}, fmt.Errorf("a node of the base exits after its start: %s", base.exit)
	}
	serves := func(probe int) bool {
		return slices.ContainsFunc([]*transcript{base, changed}, func(t *transcript) bool {
			answers := t.answers[probe]
			if len(answers) == 0 { // a node has exited before
				return t == base
			}
			return answers[0].failure == "" && !slices.Contains(unserved, answers[0].status)
		})
	}
	// Nacos replicates a write after a second, and shows it half a second later; version 1 a whole second later.
	grammar := requests.Cluster{
		Nodes: nodes, Settle: 2 * time.Second, GRPC: c.options.Protocol != model.HTTP && serves(len(routes)),
	}
	if c.options.Profile == scenarios.Nacos1 {
		grammar.Settle = 3 * time.Second
	}
	for i, route := range routes {
		if serves(i) {
			grammar.Routes = append(grammar.Routes, route)
		}
	}
	c.grammar = &grammar
	return grammar, nil
}

// single returns the sequence of one step.
func single(step string) named {
	return named{steps: requests.Sequence{[]byte(step)}, token: firstToken}
}
