package applications

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/run"
)

var oneProvider = []run.Machine{{Name: "provider1", Role: run.RoleProvider, Address: "10.0.0.4"}}

func TestPortsOfAnEntry(t *testing.T) {
	for text, ports := range map[string][]int{
		`/shop/10.0.0.4:9000 {"Addr":"10.0.0.4:9000"}`:     {9000},
		`["grpc://10.0.0.4:9000","http://provider1:8000"]`: {8000, 9000},
		`dubbo%3A%2F%2Fprovider1 10.0.0.4%3A20880%2Fshop`:  {20880},
		`{"address":"10.0.0.4","sslPort":1,"port": 8080}`:  {8080},
		`10.0.0.4:1699999999 10.0.0.44:80`:                 nil,
	} {
		assert.Equal(t, []model.Entry{{Provider: "provider1", Ports: ports}},
			EntriesOfNode([]string{text}, "shop", oneProvider), text)
	}
}

func FuzzEntries(f *testing.F) {
	random := rand.New(rand.NewPCG(1, 2))
	parts := []string{"10.0.0.4", "provider1", ":", "%3A", "80", "99999", `"port":`, " ", "\xff"}
	for range 200 {
		var text strings.Builder
		for range random.IntN(12) {
			text.WriteString(parts[random.IntN(len(parts))])
		}
		f.Add(text.String())
	}
	f.Fuzz(func(t *testing.T, text string) {
		entries := EntriesOfNode([]string{text}, "shop", oneProvider)
		require.Len(t, entries, len(Named(text, "shop", oneProvider)))
		for _, e := range entries {
			require.True(t, slices.IsSorted(e.Ports))
			require.False(t, slices.ContainsFunc(e.Ports, func(port int) bool { return port < 0 || port > 65535 }))
		}
	})
}

func TestAProviderThatReturnsOnAnotherPort(t *testing.T) {
	var s State
	list := func(call model.Call, ports ...int) {
		r := model.Record{Call: call, Client: "consumer1", Node: "n1"}
		for _, port := range ports {
			r.Entries = append(r.Entries, model.Entry{Provider: "provider1", Ports: []int{port}})
		}
		s.Apply(r)
	}
	restart := func() {
		s.Apply(model.Record{Call: model.ProgramStopped, Client: "provider1"})
		s.Apply(model.Record{Call: model.ProviderStarted, Client: "provider1"})
	}
	differences := func() (all []Difference) {
		for _, m := range s.Open {
			all = append(all, m.Difference)
		}
		return all
	}
	restart()
	s.Apply(model.Record{Call: model.ConsumerStarted, Client: "consumer1"})
	list(model.NodeListed, 1)
	list(model.ConsumerListed, 1)
	restart()
	list(model.NodeListed, 1)
	assert.Empty(t, differences(), "it may have kept its port")

	list(model.NodeListed, 1, 2)
	assert.Equal(t, []string{"provider1:1", "provider1"}, s.Nodes["n1"].List)
	list(model.NodeListed, 2)
	assert.Equal(t, []Difference{{Lacks, "consumer1", "provider1"}, {Keeps, "consumer1", "provider1:1"}}, differences())

	restart()
	list(model.NodeListed, 1, 2)
	assert.Equal(t, []string{"provider1", "provider1:2"}, s.Nodes["n1"].List, "it is back at its first port")
}
