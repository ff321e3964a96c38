// Package test is a module of its own, so that muster's requirements do not reach the service's go.mod.
package test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"muster/simtest"
)

const (
	// A published service names its release here, as in "example.com/shop@v1.4.0".
	lastRelease = "../released"
	workingTree = ".."
)

func TestRollingUpgrade(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		if refused := upgrade(w); len(refused) > 0 {
			w.Errorf("refused during the upgrade: %q", refused)
		}
	})
}

// Without its fallback, the working tree still works with itself. Only a mixed cluster shows the mistake.
func TestUpgradeNeedsTheOldProtocol(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		if refused := upgrade(w, "-fall-back=false"); len(refused) == 0 {
			w.Error("no order was refused")
		}
	})
}

// upgrade replaces one server after the other, and sends orders to all that run. It checks that each accepted order
// ends up on a majority, and returns the others.
func upgrade(w *simtest.World, flags ...string) (refused []string) {
	const servers = "-servers=n1,n2,n3"
	var nodes []*simtest.Machine
	for _, name := range []string{"n1", "n2", "n3"} {
		nodes = append(nodes, w.Boot(name, lastRelease, servers))
	}
	var accepted []string
	order := func(down *simtest.Machine) {
		w.Run(time.Second)
		for _, node := range nodes {
			if node == down {
				continue
			}
			item := fmt.Sprintf("tea-%d", len(accepted)+len(refused))
			if status, _ := call(w, "POST", node, item); status == http.StatusOK {
				accepted = append(accepted, item)
			} else {
				refused = append(refused, item)
			}
		}
	}

	order(nil)
	for _, i := range w.Rand().Perm(len(nodes)) {
		nodes[i].Terminate()
		nodes[i].Exit()
		order(nodes[i])
		nodes[i].RestartWith(workingTree, append(flags, servers)...)
		order(nil)
	}

	copies := map[string]int{}
	for _, node := range nodes {
		_, orders := call(w, "GET", node, "")
		for _, item := range strings.Fields(string(orders)) {
			copies[item]++
		}
	}
	for _, item := range accepted {
		if copies[item] < 2 {
			w.Errorf("%s was accepted, but is on %d servers", item, copies[item])
		}
	}
	return refused
}

func call(w *simtest.World, method string, node *simtest.Machine, body string) (status int, answer []byte) {
	request, err := http.NewRequest(method, "http://"+node.Name()+"/orders", strings.NewReader(body))
	if err != nil {
		w.Fatal(err)
	}
	response, err := w.HTTP().Do(request)
	if err != nil {
		w.Fatal(err)
	}
	defer response.Body.Close()
	if answer, err = io.ReadAll(response.Body); err != nil {
		w.Fatal(err)
	}
	return response.StatusCode, answer
}
