package apidiff

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"muster/internal/search/requests"
	"muster/model"
	"muster/model/api"
	"muster/scenarios"
)

// unknown, after a path, makes one that no node has.
const unknown = "-unknown"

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
	// A route exists if a request without parameters is answered differently than for an unknown path.
	probes := []named{sequenceOf(api.Step{Connection: "a", Open: &api.Opening{Setup: []byte("{}")}})}
	for _, route := range routes {
		method, path, _ := strings.Cut(route, " ")
		ask := func(path string) api.Step {
			return api.Step{Request: &api.Request{Method: method, Path: path}}
		}
		probes = append(probes, sequenceOf(ask(path+unknown), ask(path)))
	}
	base, changed, err := c.play(ctx, trial{}, probes)
	if err != nil {
		return requests.Cluster{}, err
	}
	if base.exit != "" && base.requests == 0 {
		return requests.Cluster{}, fmt.Errorf("a node of the base exits after its start: %s", line(base.exit))
	}
	// Nacos replicates a write after a second, and shows it half a second later; version 1 a whole second later.
	grammar := requests.Cluster{Nodes: nodes, Settle: 2 * time.Second}
	if c.options.Profile == scenarios.Nacos1 {
		grammar.Settle = 3 * time.Second
	}
	opened := slices.Concat(base.answers[0], changed.answers[0])
	grammar.GRPC = c.options.Protocol != model.HTTP &&
		slices.ContainsFunc(opened, func(a answer) bool { return a.failure == "" })
	for i, route := range routes {
		// If a node has exited before the answer, the route may exist.
		if len(base.answers[i+1]) < 2 || exists(base.answers[i+1]) || exists(changed.answers[i+1]) {
			grammar.Routes = append(grammar.Routes, route)
		}
	}
	c.grammar = &grammar
	return grammar, nil
}

// exists reports whether the answers to a probe show that its route exists.
func exists(answers []answer) bool {
	if len(answers) < 2 || answers[1].status == http.StatusMethodNotAllowed {
		return false
	}
	return answers[1].status == http.StatusOK ||
		strings.ReplaceAll(answers[0].summary(), unknown, "") != answers[1].summary()
}

// sequenceOf returns a sequence without placeholders.
func sequenceOf(steps ...api.Step) named { return named{steps: steps, token: firstToken} }
