package liveness_test

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/liveness"
	"muster/nodes/registry"
)

// The two services are checked at different times, as in Nacos 1.x.
func TestAPeerThatDoesNotAnswerDelaysAnExpiryByOneCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		state := registry.New(registry.Options{Self: self, Owner: func(string) string { return self }})
		checks := liveness.New(liveness.Options{
			Registry: state, Log: slog.New(slog.DiscardHandler), Since: state.ServiceSince,
			ConfirmSilence: func([]string) bool { return false },
		})
		go checks.Run(t.Context())
		bills := orders
		bills.Name = "bills"
		require.NoError(t, state.RegisterEphemeral(bills, registry.Published{IP: "10.1.0.2", Port: 80}))
		time.Sleep(2 * time.Second)
		require.NoError(t, state.RegisterEphemeral(orders, registry.Published{
			IP: "10.1.0.1", Port: 80, Healthy: true, Metadata: map[string]string{registry.DeleteTimeoutKey: "3000"},
		}))
		time.Sleep(liveness.CheckInterval + time.Second)
		require.Len(t, state.Publishers(orders), 1)
		time.Sleep(liveness.CheckInterval)
		require.Empty(t, state.Publishers(orders))
	})
}

func TestWaitingForThePeersDoesNotDelayTheNextCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		state := registry.New(registry.Options{Self: self, Owner: func(string) string { return self }})
		checks := liveness.New(liveness.Options{
			Registry: state, Log: slog.New(slog.DiscardHandler),
			ConfirmSilence: func([]string) bool {
				time.Sleep(2 * time.Second)
				return false
			},
		})
		go checks.Run(t.Context())
		require.NoError(t, state.RegisterEphemeral(orders, registry.Published{
			IP: "10.1.0.1", Port: 80, Healthy: true, Metadata: map[string]string{registry.DeleteTimeoutKey: "3000"},
		}))
		time.Sleep(2*liveness.CheckInterval + 3*time.Second)
		require.Empty(t, state.Publishers(orders))
	})
}
