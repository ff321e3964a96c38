package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/model/words"
)

// sketch builds a small history by hand. Times are seconds since the run began.
type sketch struct {
	service   model.Service
	ephemeral bool
	records   []model.Record
	op        int64
	in        Input
}

// newSketch returns a sketch of one service on three nodes, with the given length in seconds.
func newSketch(name string, ephemeral bool, lasts float64) *sketch {
	s := &sketch{service: model.Service{Namespace: "public", Group: "DEFAULT_GROUP", Name: name}, ephemeral: ephemeral}
	s.in.History.Header = model.Header{Format: model.HistoryFormat, Nodes: []string{"n1", "n2", "n3"}, End: at(lasts)}
	s.in.Run = run.Run{Format: run.Format, Lasted: at(lasts), Expect: map[string]string{}}
	s.in.Bounds = history.DefaultBounds()
	return s
}

func persistentSketch() *sketch { return newSketch("persistent-1", false, 100) }

func ephemeralSketch(lasts float64) *sketch { return newSketch("ephemeral-1", true, lasts) }

func at(seconds float64) time.Duration {
	return time.Duration(seconds*1000+0.5) * time.Millisecond
}

// instance number 1 to 254, healthy and enabled, that says its version in its metadata.
func instance(number int, version string) model.Instance {
	return model.Instance{IP: fmt.Sprintf("10.0.0.%d", number), Port: 80, Cluster: model.DefaultCluster, Weight: 1,
		Healthy: true, Enabled: true,
		Metadata: map[string]string{"version": version}}
}

func sick(i model.Instance) model.Instance {
	i.Healthy = false
	return i
}

// does adds an operation. A phase of "" leaves it without an answer.
func (s *sketch) does(
	client string, call model.Call, node string, from, to float64, phase model.Phase,
	change func(invoked, completed *model.Record),
) *sketch {
	s.op++
	invoked := model.Record{
		T: at(from), Client: client, Op: s.op, Phase: model.Invoke, Call: call, Node: node,
		Service: s.service, Ephemeral: s.ephemeral,
	}
	completed := model.Record{T: at(to), Client: client, Op: s.op, Phase: phase, Call: call, Node: node}
	change(&invoked, &completed)
	s.records = append(s.records, invoked)
	if phase != "" {
		s.records = append(s.records, completed)
	}
	return s
}

func (s *sketch) writes(client string, call model.Call, i model.Instance, from, to float64, phase model.Phase) *sketch {
	i.Ephemeral = s.ephemeral
	return s.does(client, call, "n1", from, to, phase, func(invoked, _ *model.Record) { invoked.Instance = &i })
}

func (s *sketch) registers(client string, i model.Instance, from, to float64) *sketch {
	return s.writes(client, model.Register, i, from, to, model.OK)
}

func (s *sketch) deregisters(client string, i model.Instance, from, to float64) *sketch {
	return s.writes(client, model.Deregister, i, from, to, model.OK)
}

// mayRegister and mayDeregister get no answer within a second.
func (s *sketch) mayRegister(client string, i model.Instance, from float64) *sketch {
	return s.writes(client, model.Register, i, from, from+1, model.Unknown)
}

func (s *sketch) mayDeregister(client string, i model.Instance, from float64) *sketch {
	return s.writes(client, model.Deregister, i, from, from+1, model.Unknown)
}

func (s *sketch) reads(client, node string, mode model.ReadMode, from, to float64, listed ...model.Instance) *sketch {
	return s.does(client, model.Query, node, from, to, model.OK, func(invoked, completed *model.Record) {
		invoked.Read, completed.Instances = mode, listed
	})
}

// lists adds a linearizable read at n1.
func (s *sketch) lists(client string, from, to float64, listed ...model.Instance) *sketch {
	return s.reads(client, "n1", model.ReadLinearizable, from, to, listed...)
}

// observes has a node's observer ask every half second.
func (s *sketch) observes(node string, from, to float64, listed ...model.Instance) *sketch {
	for t := from; t < to; t += 0.5 {
		s.does("observer-"+node, model.Observe, node, t, t+0.01, model.OK, func(_, completed *model.Record) {
			completed.Instances = s.ofKind(listed)
		})
	}
	return s
}

// ofKind marks instances as ephemeral if the sketch's service is.
func (s *sketch) ofKind(listed []model.Instance) []model.Instance {
	listed = slices.Clone(listed)
	for i := range listed {
		listed[i].Ephemeral = listed[i].Ephemeral || s.ephemeral
	}
	return listed
}

// allObserve has all three nodes list the same.
func (s *sketch) allObserve(from, to float64, listed ...model.Instance) *sketch {
	return s.observes("n1", from, to, listed...).observes("n2", from, to, listed...).observes("n3", from, to, listed...)
}

// heartbeats has a client heartbeat every 5 s, answered at once.
func (s *sketch) heartbeats(client string, i model.Instance, from, to float64) *sketch {
	for t := from; t <= to; t += 5 {
		s.writes(client, model.Heartbeat, i, t, t+0.01, model.OK)
	}
	return s
}

func (s *sketch) event(client string, call model.Call, t float64) *sketch {
	s.records = append(s.records, model.Record{T: at(t), Client: client, Phase: model.Event, Call: call})
	return s
}

// fault adds a fault of n1 that is in force for a while, or for good if to is 0.
func (s *sketch) fault(kind run.Kind, from, to float64) *sketch {
	s.in.Plan.Injections = append(s.in.Plan.Injections, run.Injection{
		At: at(from), Until: at(to), Kind: kind, Text: string(kind) + " n1", Machines: []string{"n1"}, HadEffect: true,
		Evidence: "12 packets dropped",
	})
	if kind == run.KindIsolate {
		s.in.Plan.Injections[len(s.in.Plan.Injections)-1].Links = map[string][]string{"n1": {"n2", "n3"}}
	}
	return s
}

func (s *sketch) logs(t float64, machine, name string, attributes map[string]any) *sketch {
	s.in.Events = append(s.in.Events, run.NodeEvent{T: at(t), Machine: machine, Name: name, Attributes: attributes})
	return s
}

// input returns the sketch as a checker gets it.
func (s *sketch) input() Input {
	in := s.in
	in.History.Records = slices.Clone(s.records)
	slices.SortStableFunc(in.History.Records, func(a, b model.Record) int { return cmp.Compare(a.T, b.T) })
	in.Run = in.Run.Upgraded(in.History) // most sketches name no tolerances and no traits
	return in
}

// judged returns what one checker says of the sketch.
func (s *sketch) judged(t *testing.T, property Property) Verdict {
	t.Helper()
	verdicts := Judge(context.Background(), s.input(), map[Property]Outcome{property: Holds})
	require.Equal(t, property, verdicts[0].Property)
	if slow.Size(false, true) {
		requireIndependent(t, s.input(), property)
	}
	return verdicts[0]
}

// example is a sketch with the verdict that is right for it.
type example struct {
	name   string
	sketch *sketch
	want   Outcome
	// says is what the reason and the evidence must mention.
	says string
}

// checkExamples judges sketches.
func checkExamples(t *testing.T, property Property, examples []example) {
	t.Helper()
	for _, c := range examples {
		t.Run(c.name, func(t *testing.T) {
			verdict := c.sketch.judged(t, property)
			text := verdict.String()
			for _, e := range verdict.Evidence {
				text += "\n  " + words.Seconds(e.T) + " " + e.Text
			}
			require.Equal(t, c.want, verdict.Outcome, text)
			require.Contains(t, text, c.says)
			require.NotEmpty(t, verdict.Guarantee)
			require.NotEmpty(t, verdict.Reason)
			require.Equal(t, c.want == Violated, len(verdict.Incidents) > 0, "exactly the violations have incidents")
			if c.want == Violated {
				require.NotEmpty(t, verdict.Evidence, "a violation says where to look")
			}
		})
	}
}
