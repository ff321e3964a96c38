package explore

import (
	"fmt"
	"math/rand/v2"
	"time"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/seeded"
)

// visitors adds generated scripts at each node, for each protocol of the case. The other clients leave a node that
// fails, and never return. Visitors also come after its recovery, and so show what no longer works there.
func visitors(c *Case, random *rand.Rand) {
	load := c.load()
	c.expect(verdict.Expiry)
	var protocols []model.Protocol
	if c.heartbeatsOverHTTP() {
		protocols = append(protocols, model.HTTP)
	}
	if c.connects() {
		protocols = append(protocols, model.GRPC)
	}
	for node := 1; node <= c.Scenario.Cluster.Nodes; node++ {
		for _, protocol := range protocols {
			visitor := model.Scripted{
				Protocol: protocol, Node: node, Owner: node, Service: "visited", Ephemeral: true,
				Number: len(load.Scripted) + 1,
			}
			if c.nacos1() { // there the name of the service decides which node is responsible
				visitor.Service += fmt.Sprint("-", node)
			}
			for at := c.duringFaults(random); at < c.settled(); at += seconds(random, 1, 28) {
				visitor.Name = fmt.Sprintf("visitor-%d", len(load.Scripted)+1)
				visitor.Actions, at = drawVisit(visitor.Name, at, random)
				load.Scripted = append(load.Scripted, visitor)
				// The next process has the same address, unless the old connection could still hold the instance.
				if protocol == model.GRPC {
					visitor.Number = len(load.Scripted) + 1
				}
			}
		}
	}
}

// drawVisit returns the actions of a process that registers at a time, and the time at which it dies.
func drawVisit(name string, at time.Duration, random *rand.Rand) (actions []model.Action, dies time.Duration) {
	for i := range 1 + random.IntN(3) {
		action := model.Action{At: at, Do: model.Register, Version: fmt.Sprintf("%s-%d", name, i+1)}
		if i > 0 && random.IntN(3) == 0 {
			action = model.Action{At: at, Do: model.Deregister}
		}
		actions = append(actions, action)
		at += seeded.Pick[time.Duration](random, 10, 300, 2000, 7000) * time.Millisecond
	}
	return append(actions, model.Action{At: at, Do: model.ClientSilent, HangUp: random.IntN(3) == 0}), at
}
