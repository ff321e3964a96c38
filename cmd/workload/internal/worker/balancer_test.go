package worker

import (
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client"
)

func TestBalancerKeepsNodesThatAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorker(t, 3, nil, io.Discard)
		require.Nil(t, w.balancer)
		w.Balance()
		b := w.balancer
		chosen := func() (nodes [3]bool) {
			for range 100 {
				nodes[b.choose()] = true
			}
			return nodes
		}
		b.answered(0, client.Answer{Outcome: model.Unknown, Status: http.StatusInternalServerError})
		b.answered(1, client.Answer{Outcome: model.Fail})
		require.Equal(t, [3]bool{true, false, true}, chosen())
		time.Sleep(avoidance)
		require.Equal(t, [3]bool{true, true, true}, chosen())
		for node := range 3 {
			b.answered(node, client.Answer{Outcome: model.Fail})
		}
		require.Equal(t, [3]bool{true, true, true}, chosen())
	})
}
