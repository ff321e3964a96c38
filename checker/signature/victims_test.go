package signature

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"muster/checker/verdict"
	"muster/model/run"
)

func TestOnlyAtVictims(t *testing.T) {
	plan := run.Plan{Injections: []run.Injection{
		{At: time.Second, Kind: run.KindKill, Machines: []string{"n1"}},
		{At: time.Second, Kind: run.KindKill, Machines: []string{"n2"}, Skipped: "it is down"},
		{At: time.Minute, Kind: run.KindKill, Machines: []string{"n3"}},
	}}
	at := func(nodes ...string) bool {
		var v verdict.Verdict
		for _, node := range nodes {
			v.Evidence = append(v.Evidence, verdict.Evidence{T: 5 * time.Second, Node: node})
		}
		return OnlyAtVictims(v, plan)
	}
	assert.True(t, at("n1"))
	assert.False(t, at("n1", "n2"), "the fault at n2 was skipped")
	assert.False(t, at("n3"), "the fault at n3 comes later")
	assert.False(t, at(""), "a client saw it")
	assert.False(t, at())
}
