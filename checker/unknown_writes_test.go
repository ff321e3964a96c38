package checker

import (
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/testing/slow"
)

// The outage of these tests lasts ten minutes, in which each of four clients sends one write again and again.
const (
	majorityLostAt = 20.0
	majorityBackAt = 620.0
	repeatedWrites = 300
)

// sequel adds operations on instance 1 to a sketch, one after another.
type sequel struct {
	*sketch
	now float64
	// others is what lists show beside instance 1.
	others []model.Instance
}

func (s *sequel) write(call model.Call, version string, phase model.Phase) *sequel {
	s.now += 0.01
	s.writes("w", call, instance(1, version), s.now, s.now+0.005, phase)
	return s
}

func (s *sequel) register(version string) *sequel { return s.write(model.Register, version, model.OK) }

func (s *sequel) list(listed ...model.Instance) *sequel {
	s.now += 0.01
	s.lists("r", s.now, s.now+0.005, slices.Concat(listed, s.others)...)
	return s
}

func (s *sequel) shows(version string) *sequel { return s.list(instance(1, version)) }

// longOutage returns a correct history into which add inserts operations at a moment. Throughout the outage, clients
// try to register instances 1 and 2 as "repeated", and to deregister 3 and 4. They succeed when it is over.
func longOutage(moment float64, add func(*sequel)) *sketch {
	s := newSketch("persistent-1", false, 700)
	var before []model.Instance
	for number := 1; number <= 4; number++ {
		client := "p" + strconv.Itoa(number)
		before = append(before, instance(number, "first"))
		s.registers(client, instance(number, "first"), 1, 2)
		call := model.Register
		if number > 2 {
			call = model.Deregister
		}
		for i := range repeatedWrites {
			from := majorityLostAt + 2*float64(i)
			s.writes(client, call, instance(number, "repeated"), from, from+1, model.Unknown)
		}
		s.writes(client, call, instance(number, "repeated"), majorityBackAt+1, majorityBackAt+2, model.OK)
	}
	after := []model.Instance{instance(1, "repeated"), instance(2, "repeated")}
	s.lists("r", 3, 4, before...).lists("r", majorityBackAt+3, majorityBackAt+4, after...)
	s.lists("r", 690, 691, after...)

	current := before
	if moment > majorityBackAt {
		current = after
	}
	added := &sequel{sketch: s, now: moment, others: current[1:]}
	add(added)
	added.register(current[0].Metadata["version"])
	return s
}

func TestViolationsAroundALongOutage(t *testing.T) {
	const searched = "also explains this one"
	cases := []struct {
		name string
		add  func(*sequel)
		want Outcome
		says string
	}{
		{"nothing wrong", func(s *sequel) { s.register("a").shows("a") }, Holds, ""},
		{"a lost write", func(s *sequel) { s.register("a").list() }, Violated, "is missing"},
		{"a stale read", func(s *sequel) { s.register("a").register("b").shows("a") }, Violated, "must have taken"},
		{"a value that nobody wrote", func(s *sequel) { s.shows("a") }, Violated, "nobody had written"},
		{"a resurrection", func(s *sequel) { s.register("a").write(model.Deregister, "", model.OK).list().shows("a") },
			Violated, "but deregister"},
		{"a refused write takes effect", func(s *sequel) { s.write(model.Register, "a", model.Fail).shows("a") },
			Violated, "nobody had written"},
		{"an unknown write takes effect before it is sent",
			func(s *sequel) { s.shows("a").write(model.Register, "a", model.Unknown) }, Violated, "nobody had written"},
		{"an unknown write takes effect late", func(s *sequel) {
			s.write(model.Register, "a", model.Unknown).register("b").shows("b").shows("a")
		}, Holds, ""},
		{"an unknown write is undone", func(s *sequel) {
			s.register("a").write(model.Register, "b", model.Unknown).shows("b").shows("a")
		}, Violated, "also explains this one"},
		{"an unknown write takes effect twice", func(s *sequel) {
			s.write(model.Register, "a", model.Unknown).shows("a").register("b").shows("b").shows("a")
		}, Violated, "also explains this one"},
		{"two unknown deregistrations take effect three times", func(s *sequel) {
			s.write(model.Deregister, "", model.Unknown).write(model.Deregister, "", model.Unknown)
			s.register("a").list().register("b").list().register("c").list()
		}, Violated, searched},
		{"two lists disagree on the order of two writes", func(s *sequel) {
			s.register("a")
			s.registers("x", instance(1, "b"), s.now+1, s.now+4).registers("y", instance(5, "b"), s.now+1, s.now+4)
			s.now += 2
			s.shows("b").list(instance(1, "a"), instance(5, "b"))
			s.records[len(s.records)-2].T -= at(0.01) // the lists overlap, so each instance alone has an order
			s.deregisters("y", instance(5, ""), s.now+3, s.now+4)
			s.now += 4
		}, Violated, "of all instances together"},
	}
	moments := []struct {
		name string
		at   float64
	}{{"before", 10}, {"during", 300}, {"after", 630}}
	var examples []example
	for _, c := range cases {
		for _, m := range moments {
			examples = append(examples, example{c.name + ", " + m.name, longOutage(m.at, c.add), c.want, c.says})
		}
	}
	checkExamples(t, Linearizable, examples)
}

func TestEachRepeatedWriteTakesEffectAtMostOnce(t *testing.T) {
	slow.Test(t, "its conflict has hundreds of operations")
	returns := func(times int) *sketch {
		return longOutage(630, func(s *sequel) {
			for i := range times {
				s.register(strconv.Itoa(i)).shows("repeated")
			}
		})
	}
	checkExamples(t, Linearizable, []example{
		{"as often as it was sent", returns(repeatedWrites), Holds, ""},
		{"once more", returns(repeatedWrites + 1), Violated, "636.020"},
	})
}

func TestRepeatedUpdatesAreDecided(t *testing.T) {
	updated := func(add func(*sequel)) *sketch {
		return longOutage(300, func(s *sequel) {
			for range repeatedWrites {
				s.write(model.Update, "operator's", model.Unknown)
			}
			add(s)
		})
	}
	checkExamples(t, Linearizable, []example{
		{"one takes effect", updated(func(s *sequel) { s.shows("first").shows("operator's") }), Holds, ""},
		{"the instance is listed twice", updated(func(s *sequel) { s.list(instance(1, "a"), instance(1, "a")) }),
			Violated, "also explains this one"},
	})
}

// A list lacks the instance because of either unknown write. Only the deregistration leaves the other write to explain
// the instance's return.
func TestADisabledInstanceMayReturnAfterAnUpdate(t *testing.T) {
	disabled := instance(1, "2")
	disabled.Enabled = false
	s := persistentSketch().registers("c1", instance(1, "1"), 1, 2).mayRegister("c2", disabled, 3).
		mayDeregister("c3", instance(1, ""), 4).lists("r", 6, 7).deregisters("c1", instance(1, ""), 8, 9).
		writes("c4", model.Update, instance(1, "3"), 10, 11, model.OK).lists("r", 12, 13, instance(1, "3"))
	checkExamples(t, Linearizable, []example{{"it does", s, Holds, ""}})
}

// The list must precede the second registration, which returns before the unknown write is sent. So only the
// acknowledged deregistration can explain the list.
func TestAnUnknownWriteThatComesTooLateHidesNoOrder(t *testing.T) {
	s := persistentSketch().registers("c1", instance(1, "1"), 1, 2).lists("r", 10, 20).
		deregisters("c1", instance(1, ""), 11, 20).registers("c2", instance(2, "1"), 12, 14).
		mayDeregister("c3", instance(1, ""), 15)
	checkExamples(t, Linearizable, []example{{"it holds", s, Holds, ""}})
}

// Each of 30 lists may or may not use up an unknown write. That must not multiply the orders before a violation.
func TestAViolationIsDecidedAfterManyChoicesOfUnknownWrites(t *testing.T) {
	s := persistentSketch()
	for number := 1; number <= 30; number++ {
		from := float64(2 * number)
		s.mayDeregister("p", instance(number, ""), 0).registers("p", instance(number, "1"), from, from+0.1).
			lists("r", from+0.2, from+0.5).deregisters("p", instance(number, ""), from+0.3, from+0.4)
	}
	a := instance(101, "1")
	b := instance(102, "1")
	s.registers("c1", a, 80, 90).registers("c2", b, 80, 90).lists("c3", 82, 83, a).lists("c4", 82, 83, b)
	checkExamples(t, Linearizable, []example{{"two lists disagree", s, Violated, "of all instances together"}})
}

func TestEvidenceAfterALongOutage(t *testing.T) {
	s := longOutage(630, func(s *sequel) { s.register("a").register("b").shows("a") })
	require.Len(t, s.judged(t, Linearizable).Evidence[0].Conflict.Operations, 3)
	drawn := s.drawn(t, Linearizable).Drawn[0]
	require.True(t, drawn.IsViolation)
	require.Contains(t, drawn.Page, `{version: \"repeated\"} (unanswered)`)
}
