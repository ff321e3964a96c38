package checker

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/measure"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// idealInstance is an instance of a registry that applies each write at once.
type idealInstance struct {
	*sketch
	replaces             bool
	registered, override *model.Instance
	now                  float64
}

// idealWrites are all kinds of write.
var idealWrites = []struct {
	name             string
	call             model.Call
	enabled, healthy bool
	phase            model.Phase
}{
	{"register", model.Register, true, true, model.OK},
	{"update", model.Update, true, true, model.OK},
	{"disable", model.Register, false, true, model.OK},
	{"disable by update", model.Update, false, true, model.OK},
	{"deregister", model.Deregister, true, true, model.OK},
	{"register as unhealthy", model.Register, true, false, model.OK},
	{"disable without an answer", model.Register, false, true, model.Unknown},
}

// write applies the one of idealWrites with a name.
func (i *idealInstance) write(name string) {
	for _, w := range idealWrites {
		if w.name != name {
			continue
		}
		value := instance(1, fmt.Sprint(i.now))
		value.Enabled, value.Healthy = w.enabled, w.healthy
		i.writes("c1", w.call, value, i.now-0.2, i.now-0.1, w.phase)
		switch {
		case w.call == model.Deregister:
			i.registered = nil
		case w.call == model.Update && !i.replaces:
			i.override = &value
		default:
			i.registered = &value
		}
	}
}

func (i *idealInstance) list() []model.Instance {
	if top := cmp.Or(i.override, i.registered); i.registered != nil && top.Enabled {
		return []model.Instance{*top}
	}
	return nil
}

// pass lets seconds go by, in which n1 is right, and n2 has the given list.
func (i *idealInstance) pass(seconds float64, atN2 []model.Instance) {
	i.observes("n1", i.now, i.now+seconds, i.list()...).observes("n2", i.now, i.now+seconds, atN2...)
	if i.ephemeral && i.registered != nil {
		i.heartbeats("c1", subject, i.now, i.now+seconds-1)
	}
	i.now += seconds
}

// after returns an instance that has had a write, and has since been made live and healthy again.
func after(write string, ephemeral, replaces bool) *idealInstance {
	i := &idealInstance{sketch: newSketch("orders", ephemeral, 50), replaces: replaces, now: 1}
	i.in.Run.Traits = &run.Traits{UpdateReplaces: replaces, KeepsOverrides: true}
	for _, name := range []string{"register", write, "register"} {
		i.write(name)
		i.pass(2, i.list())
	}
	if i.override != nil {
		i.write("update")
	}
	i.pass(7, i.list())
	return i
}

// requireFigure ends the history, and requires an impact to be some seconds, up to the times that calls take.
func (i *idealInstance) requireFigure(t *testing.T, name Property, seconds float64) measure.Figures {
	t.Helper()
	i.pass(2, i.list())
	figures := Measure(i.input())
	at := slices.IndexFunc(figures.Impacts, func(impact Impact) bool { return impact.Name == name })
	require.GreaterOrEqual(t, at, 0, "%s is not measured", name)
	require.InDelta(t, 1000*seconds, figures.Impacts[at].Value, 120, name)
	return figures
}

// No earlier write may switch a figure off, and each kind of write must count when it is late.
func TestFiguresMeasureAKnownDamage(t *testing.T) {
	for n, earlier := range idealWrites {
		for _, replaces := range []bool{false, true} {
			t.Run(fmt.Sprint(earlier.name, ", an update replaces: ", replaces), func(t *testing.T) {
				damage := 6 + float64(n)/2
				for name, damaged := range map[Property]func(model.Instance) []model.Instance{
					"live_missing":   func(model.Instance) []model.Instance { return nil },
					"live_unhealthy": func(i model.Instance) []model.Instance { return []model.Instance{sick(i)} },
					"listed_twice":   func(i model.Instance) []model.Instance { return []model.Instance{i, i} },
				} {
					after(earlier.name, true, replaces).requireFigure(t, name, 0)
					i := after(earlier.name, true, replaces)
					i.pass(damage, damaged(i.list()[0]))
					i.requireFigure(t, name, damage)
				}
				for _, late := range idealWrites[:5] {
					for _, ephemeral := range []bool{true, false} {
						requireLateWrite(t, after(earlier.name, ephemeral, replaces), late.name, damage)
					}
				}
				if earlier.phase == model.OK { // a persistent write without an answer may take effect at any time
					i := after(earlier.name, false, replaces)
					i.pass(damage, nil)
					require.InDelta(t, damage,
						valuesOf(i.requireFigure(t, "change_delay", damage))["stale_instance_seconds"], 0.02)
					require.Equal(t, Violated, i.judged(t, Durable).Outcome)
				}
			})
		}
	}
}

// requireLateWrite lets n2 and a subscriber show a write some seconds late.
func requireLateWrite(t *testing.T, i *idealInstance, write string, seconds float64) {
	old := i.list()
	i.write(write)
	if reflect.DeepEqual(old, i.list()) { // an override hides it
		i.requireFigure(t, "change_delay", 0)
		return
	}
	if i.ephemeral {
		i.receives("s1", i.now-1, old...).receives("s1", i.now+seconds, i.list()...)
	}
	i.pass(seconds, old)
	figures := i.requireFigure(t, "change_delay", seconds)
	if i.ephemeral {
		require.InDelta(t, 1000*seconds, valuesOf(figures)["push_delay_max_ms"], 120, write)
	}
	if i.ephemeral && write == "deregister" {
		i.requireFigure(t, "dead_listed", seconds)
		i.requireFigure(t, "dead_healthy", seconds)
	}
}

func TestFiguresOfCopiesWithDifferentValues(t *testing.T) {
	first := instance(0, "1") // it moves the copies within the list
	s := alive(60).registers("e1", second, 10, 10.1).registers("e1", instance(1, "3"), 12, 12.1).
		observes("n1", 13, 15, second, subject).observes("n1", 15, 16, subject).observes("n1", 16, 17,
		instance(1, "3")).
		observes("n2", 13, 15, first, subject).observes("n2", 15, 16, instance(1, "3")).
		observes("n2", 16, 17, second, subject).observes("n2", 17, 18, subject).observes("n2", 18, 19, instance(1, "3"))
	require.Equal(t, "2.0 s", s.impacts()["listed_twice"])
}
