package records

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
)

// usualRecords have every field that the parser reads by hand.
func usualRecords() []model.Record {
	service := model.Service{Namespace: "public", Group: "DEFAULT_GROUP", Name: "orders/é"}
	plain := model.Instance{IP: "10.2.0.1", Port: 8080, Cluster: "DEFAULT", Weight: 1, Healthy: true, Ephemeral: true}
	heavy := model.Instance{Weight: 2.25, Enabled: true, Metadata: map[string]string{"v": "e1-7", "a": ""}}
	odd := model.Instance{Metadata: map[string]string{"}": "\"}\\\n\x00 é\u2028"}}
	return []model.Record{
		{},
		{T: time.Second, Client: "p1", Op: 7, Repeats: 3, Phase: model.Invoke, Call: model.Register, Node: "n1",
			Service: service, Ephemeral: true, Instance: &heavy},
		{Client: "p1", Phase: model.Invoke, Call: model.Select, Read: model.ReadLocal,
			Filter: model.Filter{Clusters: "a,b", HealthyOnly: true}},
		{Filter: model.Filter{Clusters: "a"}},
		{Filter: model.Filter{HealthyOnly: true}},
		{Phase: model.OK, Call: model.Query, Status: 200, Instances: []model.Instance{plain, heavy, odd, heavy, odd}},
		{Phase: model.OK, Call: model.Query, Instances: []model.Instance{}},
		{Phase: model.OK, Call: model.Observe, Unchanged: slices.Repeat([]model.Service{{
			Namespace: "n", Group: "g", Name: "é\""}}, 2)},
		{Phase: model.OK, Call: model.ListServices, Names: []string{"a", "b"}},
		{Phase: model.Unknown, Status: 500, Error: `status 500: "<html>"`},
	}
}

func TestUsualRecordsNeedNoReflection(t *testing.T) {
	for _, want := range usualRecords() {
		line, err := want.AppendJSON(nil)
		require.NoError(t, err)
		got, ok := new(parser).record(line)
		require.True(t, ok, string(line))
		require.Equal(t, want, got)
	}
}

// FuzzParse compares the parser with encoding/json, also when it has seen the line's values before.
func FuzzParse(f *testing.F) {
	for _, r := range usualRecords() {
		text, err := r.AppendJSON(nil)
		require.NoError(f, err)
		line := string(text)
		f.Add(line)
		f.Add(line[:len(line)/2])
		for _, change := range [][2]string{
			{":1", ":01"}, {":7", ":-7"}, {":7", ":7.0"}, {":7", ":9223372036854775808"}, {".25", "."}, {".25", "e2"},
			{"p1", "\xff"}, {"p1", "\t"}, {"p1", `\q`}, {"p1", `\ud800`}, {"public/", ""}, {"true", "null"},
			{`"a":""`, `"v":"x"`}, {`"a":"","v":"e1-7"`, ""}, {"}", "} "}, {"}", "}}"}, {`"a","b"`, ""}, {"]", ",]"},
			{`"client"`, `"Client"`},
		} {
			if changed := strings.Replace(line, change[0], change[1], 1); changed != line {
				f.Add(changed)
			}
		}
	}
	f.Fuzz(func(t *testing.T, line string) {
		var want model.Record
		wantErr := json.Unmarshal([]byte(line), &want)
		var p Parser
		sharing := func(line []byte) (model.Record, error) { return p.Parse(string(line)) }
		for _, parse := range []func([]byte) (model.Record, error){new(parser).parse, sharing, sharing} {
			got, err := parse([]byte(line))
			require.Equal(t, wantErr, err)
			require.Equal(t, want, got)
		}
	})
}
