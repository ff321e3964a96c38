package checker

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/model"
)

func TestLostOverrides(t *testing.T) {
	a := with(instance(1, "1"))
	b := with(instance(2, "1"))
	heavy := with(a, weighing(5))
	grey := with(a, describedAs("version", "1", "lane", "grey"))
	operator := model.OperatorOf("c1")
	start := func() *sketch { return provides(100, a, b).allObserve(10, 20, a, b) }
	sets := func(i model.Instance) *sketch { return start().writes(operator, model.Update, i, 20, 20.1, model.OK) }
	offline := func() *sketch { return sets(with(a, switchedOff)) }
	asks := func(request, body string) *sketch { return start().asks(20, model.OK, request, body) }
	const threshold = "serviceName=ephemeral-1&protectThreshold="
	for name, c := range map[string]struct {
		sketch *sketch
		says   string
	}{
		"it stays offline": {offline().allObserve(21, 100, b), ""},
		"it returns": {
			offline().allObserve(21, 60, b).allObserve(60, 100, a, b),
			"10.0.0.1:80 of c1, taken offline at 20.1 s, was online again from 60.0 s until the end, at n1, n2 and n3",
		},
		"for a while, at one node": {
			offline().observes("n1", 21, 100, b).observes("n2", 21, 60, b).observes("n2", 60, 70, a, b).
				observes("n2", 70, 100, b),
			"was online again from 60.0 s until 70.0 s, at n2",
		},
		"it never goes":  {offline().allObserve(21, 100, a, b), "was online from 25.5 s until the end"},
		"a node is late": {offline().observes("n1", 21, 100, b).observes("n2", 21, 100, a, b), ""},
		"all are late":   {offline().allObserve(21, 40, a, b).allObserve(40, 100, b), ""},
		"it is brought back": {
			offline().allObserve(21, 60, b).writes(operator, model.Update, a, 59, 60, model.Unknown).
				allObserve(60, 100, a, b), "",
		},
		"the request fails": {
			start().writes(operator, model.Update, with(a, switchedOff), 20, 21, model.Fail).
				allObserve(21, 100, a, b), "",
		},
		"a weight reverts": {
			sets(heavy).allObserve(21, 40, heavy, b).allObserve(40, 60, b).allObserve(60, 100, a, b),
			"given the weight 5 at 20.1 s, had the weight 1 from 60.0 s",
		},
		"the instance only goes": {sets(heavy).allObserve(21, 40, heavy, b).allObserve(40, 100, b), ""},
		"its client replaces it": {
			sets(heavy).allObserve(21, 60, heavy, b).writes("c1", model.Update, a, 59, 60, model.OK).
				allObserve(60, 100, a, b), "",
		},
		"a client's own update": {
			start().writes("c1", model.Update, heavy, 20, 21, model.OK).allObserve(21, 60, heavy, b).
				allObserve(60, 100, a, b), "",
		},
		"a partial update keeps the weight": {
			sets(heavy).allObserve(21, 60, heavy, b).allObserve(60, 100, a, b).
				asks(30, model.OK, "PATCH /nacos/v1/ns/instance", firstAddress+"&enabled=true"),
			"had the weight 1",
		},
		"metadata": {
			asks("PUT /nacos/v1/ns/instance", firstAddress+"&metadata=lane%3Dgrey").allObserve(21, 60, grey, b).
				allObserve(60, 100, a, b),
			"given the metadata lane at 20.1 s, had other metadata from 60.0 s",
		},
		"health": {
			asks("PUT /nacos/v1/ns/health/instance", firstAddress+"&healthy=false").allObserve(21, 60, sick(a), b).
				allObserve(60, 100, a, b),
			"marked as unhealthy at 20.1 s, was healthy from 60.0 s",
		},
		"a threshold": {
			asks("PUT /nacos/v1/ns/service", threshold+"0.5").allObserve(21, 60, a, b).allObserve(60, 100, sick(a), b),
			"the service ephemeral-1, given the protection threshold 0.5 at 20.1 s, was not protected from 60.0 s",
		},
		"one that is not reached": {
			asks("PUT /nacos/v1/ns/service", threshold+"0.4").allObserve(21, 100, sick(a), b), "",
		},
	} {
		lost := Measure(c.sketch.input()).LostOverrides
		if c.says == "" {
			assert.Empty(t, lost, name)
		} else if assert.Len(t, lost, 1, name) {
			assert.Contains(t, lost[0].Text, c.says, name)
		}
	}
}
