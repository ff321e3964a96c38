package main

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestABatchNeverHasAndDropsAnInstance(t *testing.T) {
	b := newBatcher(&worker{random: rand.New(rand.NewPCG(1, 1))}, model.Load{}, 1, model.Service{})
	for range 100 { // none is acknowledged
		ports := map[int]bool{}
		for _, instance := range append(b.redraw(), b.dropped...) {
			require.False(t, ports[instance.Port])
			ports[instance.Port] = true
		}
	}
}
