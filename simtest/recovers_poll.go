package simtest

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"muster/model"
)

// poll asks each running node for its list, and each running consumer that serves one. It returns when it began. All
// answers count for that moment, so that the order of the requests causes no mismatch.
func (c *recovery) poll() (began time.Duration) {
	w, s := c.registry.world, c.service
	observe := func(call model.Call, machines []*Machine) (polls []*observation) {
		for _, m := range w.running(machines) {
			polls = append(polls, w.observe(observation{call: call, machine: m.Name(), by: c}))
		}
		return polls
	}
	polls := observe(model.NodeListed, c.registry.machines)
	began = w.Now()
	if s.URL != "" {
		polls = append(polls, observe(model.ConsumerListed, s.Consumers)...)
	}
	for _, o := range polls {
		text, err := c.ask(o)
		w.Sim()
		o.text, o.err, o.answered = text, err, true
	}
	return began
}

// ask returns the text in which a node or a consumer shows its list.
func (c *recovery) ask(o *observation) (string, error) {
	w := c.registry.world
	if o.call == model.ConsumerListed {
		return w.fetchList("http://" + o.machine + c.service.URL)
	}
	entries, err := c.registry.entries(w.program(o.machine), c.service.Name)
	if err == nil {
		c.entries = entries
	}
	return strings.Join(entries, "\n"), err
}

// longestList limits the response that holds a consumer's list, in bytes.
const longestList = 1 << 20

func (w *World) fetchList(address string) (string, error) {
	client := w.HTTP()
	client.Timeout = askLimit
	defer client.CloseIdleConnections()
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
