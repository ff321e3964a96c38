package main

import (
	"fmt"
	"io"
	"strings"

	"muster/model"
)

// A stand-in is one of muster's own clients in the place of a team's provider or consumer. Like these, it prints no
// history.

// standInConsumer is the value of --stand-in for a consumer. Any other value is a provider's IP address.
const standInConsumer = "consumer"

// joinStandIn adds the only client of a stand-in. A consumer writes each list to output.
func (p process) joinStandIn(join joiner, printer *history) {
	output, service := printer.output, p.applications.Scoped()
	printer.output = io.Discard
	join(p.standIn, p.stream(p.standIn).IntN(p.members()), p.load.Timeout, func(w *worker) (actor, error) {
		if p.standIn != standInConsumer {
			c := newEphemeralClient(w, p.load, 1, 1, []model.Service{service})
			c.instance.IP = p.standIn
			return c, p.connect(w, service.Namespace, c.recordRedo)
		}
		printer.observe = func(r model.Record) {
			if r.Call == model.Pushed {
				fmt.Fprintln(output, "providers:", strings.Join(callable(r.Instances), " "))
			}
		}
		s := newSubscriber(w, p.load, service)
		if p.overGRPC(w) || p.driver != nil {
			return s, p.connect(w, service.Namespace, nil)
		}
		return s, s.overHTTP(p)
	})
}
