package model

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAScriptIsNoSteadyClient(t *testing.T) {
	for client, want := range map[string][2]bool{
		"steady-n12-subscriber": {true, true}, "test-call-writer-1": {true, true},
		"roaming-n1-ephemeral-writer-2": {false, true},
		"steady-1":                      {}, "steady-node-1": {}, "steady-n1": {}, "roaming-client": {},
	} {
		assert.Equal(t, want, [2]bool{IsPinned(client), IsSteady(client)}, client)
	}
}
