package apidiff

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/simulated"
	"muster/model"
	"muster/model/api"
	"muster/model/seeded"
	"muster/model/testing/slow"
	"muster/model/words"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/guest"
)

var guests = sync.OnceValues(func() (*simulated.Programs, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	return simulated.BuildPrograms(context.Background(), root)
})

// open returns a comparison of muster's node with itself, unless the options name other programs.
func open(t *testing.T, o Options) *Comparison {
	own, err := guests()
	require.NoError(t, err)
	if o.Base == nil {
		o.Base = own
	}
	if o.Changed == nil {
		o.Changed = o.Base
	}
	c, err := New(o)
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c
}

// firstDifference returns the first difference of at most five batches, reduced.
func firstDifference(t *testing.T, c *Comparison) Difference {
	for i := range uint64(5) {
		result, err := c.Batch(t.Context(), seeded.Salted(0)+i)
		require.NoError(t, err)
		if len(result.Differences) > 0 {
			d, err := c.Reduce(t.Context(), result.Differences[0])
			require.NoError(t, err)
			t.Logf("%s: %s, but %s\n%s", d.Kind, d.Base, d.Changed, strings.Join(d.Steps, "\n"))
			return d
		}
	}
	require.FailNow(t, "no batch shows a difference")
	return Difference{}
}

// The second build has other seeds and other phases, as after an edit that changes no logic.
func TestSameLogicShowsNoDifference(t *testing.T) {
	slow.Test(t, "it runs thousands of requests")
	for _, profile := range []scenarios.Profile{scenarios.Nacos2, scenarios.Nacos1} {
		t.Run(string(profile), func(t *testing.T) {
			c := open(t, Options{Profile: profile})
			c.changed.skew = 2345
			result, err := c.Batch(t.Context(), seeded.Salted(1))
			require.NoError(t, err)
			require.Empty(t, result.Differences)
			require.Greater(t, result.Requests, 1000)
			require.Zero(t, result.Unexamined, "too many answers depend on timing")
			later := profile == scenarios.Nacos2
			require.Equal(t, later, c.grammar.GRPC)
			require.Equal(t, later, slices.Contains(c.grammar.Routes, "GET /nacos/v2/ns/instance"))
			require.Contains(t, c.grammar.Routes, "GET /nacos/v1/ns/catalog/service", "its own handler answers 404")
		})
	}
}

func TestFindsAndReducesADefect(t *testing.T) {
	slow.Test(t, "it runs thousands of requests")
	own, err := guests()
	require.NoError(t, err)
	probed, err := own.Probed(t.Context(), "muster/nodes/httpapi")
	require.NoError(t, err)
	d := firstDifference(t, open(t, Options{Changed: probed, Defects: []string{"liveness/neverExpire"}}))
	require.LessOrEqual(t, len(d.Steps), 4, "a registration, a wait and a read, and maybe a connection for that")
	require.Contains(t, strings.Join(d.Steps, "\n"), "\nwait ")
	reached := func(file string) bool {
		return slices.ContainsFunc(d.Hits, func(hit sim.Hit) bool {
			return filepath.Base(probed.Node().Probes().Lines[hit.Probe][0].File) == file
		})
	}
	require.True(t, reached("dispatch.go"), "the boot has reached it too")
	require.False(t, reached("v3_core.go"), "only the boot reaches it")
}

// Each protocol's pushes arrive, and the same sequence gets the same answers again.
func TestPushesAreCompared(t *testing.T) {
	const service = `"namespace":"public","groupName":"DEFAULT_GROUP","serviceName":"s","clusters":""`
	s := sequenceOf()
	for _, text := range []string{
		`{"node":0,"conn":"a","open":{"setup":{"labels":{"source":"sdk","module":"naming"}}}}`,
		`{"conn":"a","grpc":{"type":"SubscribeServiceRequest","json":{"subscribe":true,` + service + `}}}`,
		`{"node":1,"request":{"method":"GET","path":"/nacos/v1/ns/instance/list",` +
			`"query":{"serviceName":"s","udpPort":"${port:u}"},"headers":{"User-Agent":"Nacos-Java-Client:v1.4.1"}}}`,
		`{"node":2,"request":{"method":"POST","path":"/nacos/v1/ns/instance",` +
			`"form":{"serviceName":"s","ip":"198.18.0.1","port":"80"}},"settle_ms":2000}`,
		`{"conn":"a","gather_ms":0}`, `{"udp":"u","gather_ms":0}`,
		`{"node":0,"request":{"method":"GET","path":"/nacos/v2/ns/client","query":{"clientId":"${conn:a}"}}}`,
	} {
		var step api.Step
		require.NoError(t, api.DecodeSteps([]byte(text), &step))
		s.steps = append(s.steps, step)
	}
	first, second, err := open(t, Options{}).play(t.Context(), trial{}, []named{s})
	require.NoError(t, err)
	require.Equal(t, first, second)
	answers := first.answers[0]
	require.Contains(t, answers[4].body, `"ip":"198.18.10.1"`)
	require.Contains(t, answers[5].body, `"ip":"198.18.10.1"`)
	require.Contains(t, answers[6].body, `"clientId":"id-of-a"`)
}

// The node of a user may have few routes, and may fail in any way.
func TestOwnNode(t *testing.T) {
	slow.Test(t, "it builds a node")
	own, err := guests()
	require.NoError(t, err)
	root, err := scenarios.ModuleRoot(".")
	require.NoError(t, err)
	folder, err := scenarios.BuildFolder(root)
	require.NoError(t, err)
	built, err := guest.Build(t.Context(),
		guest.Options{Package: "./testdata/tiny", Dir: ".", Cache: filepath.Join(folder, "guests")})
	require.NoError(t, err)
	tiny := own.Clone()
	require.NoError(t, tiny.UseNode(t.Context(), "tiny", built))

	for _, test := range []struct {
		defect, field, changed string
		steps                  int
	}{
		{"exits", "node", "panic: disabled", 1},
		{"keepsLock", "answer", "no answer", 2},
		{"shouts", "body", `\u001b[2J\n`, 1},
	} {
		t.Run(test.defect, func(t *testing.T) {
			c := open(t, Options{Base: tiny, Defects: []string{test.defect}})
			d := firstDifference(t, c)
			require.Len(t, d.Steps, test.steps)
			require.Regexp(t, `^n1: POST /nacos/v1/ns/instance(\?| with the form )enabled=false$`, d.Steps[0])
			require.Equal(t, test.field, d.Field)
			require.Contains(t, d.Changed, test.changed)
			require.Equal(t, words.VisibleLine(d.Changed), d.Changed)
			require.LessOrEqual(t, utf8.RuneCountInString(d.Changed), maxValue)
			require.Equal(t, []string{"GET /nacos/v1/ns/instance/list", "POST /nacos/v1/ns/instance"}, c.grammar.Routes)

			ended, cancel := context.WithCancel(t.Context())
			cancel()
			same, err := c.Reduce(ended, d)
			require.NoError(t, err)
			require.Equal(t, d, same)
			_, err = c.Batch(ended, 0)
			require.ErrorIs(t, err, context.Canceled)
		})
	}
	t.Run("random answers are dropped", func(t *testing.T) {
		c := open(t, Options{Base: tiny, Defects: []string{"draws"}})
		c.base.cluster, c.changed.skew = c.changed.cluster, 1
		result, err := c.Batch(t.Context(), 0)
		require.NoError(t, err)
		require.Empty(t, result.Differences)
		require.Equal(t, 1, result.Dropped)
	})
	t.Run("nothing to ask", func(t *testing.T) {
		_, err := open(t, Options{Base: tiny, Protocol: model.GRPC}).Batch(t.Context(), 0)
		require.ErrorContains(t, err, "neither build serves")
	})
}
