//go:build linux || darwin

package fetch

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/registries"
)

// slowRegistry takes a minute to fetch, and fails the first time with first.
type slowRegistry struct {
	registries.Registry
	first   error
	fetches atomic.Int32
}

func (*slowRegistry) Facts() registries.Facts { return registries.Facts{Name: "slow"} }

func (r *slowRegistry) Fetch(context.Context, string, string, func(string)) error {
	defer time.Sleep(time.Minute)
	if r.fetches.Add(1) == 1 {
		return r.first
	}
	return nil
}

func TestASecondFetchWaitsForTheFirst(t *testing.T) {
	for _, c := range []struct {
		name          string
		timeout       time.Duration
		first, second error
		fetches       int32
	}{
		{"the first succeeds", time.Hour, nil, nil, 1},
		{"the first fails", time.Hour, errors.New("offline"), nil, 2},
		{"the second gives up", time.Second, nil, context.DeadlineExceeded, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv("HOME", t.TempDir())
			t.Setenv("XDG_CACHE_HOME", "")
			synctest.Test(t, func(t *testing.T) {
				registry, first := &slowRegistry{first: c.first}, make(chan error)
				go func() {
					_, err := Registry(t.Context(), registry, "1", func(string) {})
					first <- err
				}()
				synctest.Wait()
				ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
				defer cancel()
				_, err := Registry(ctx, registry, "1", func(string) {})
				require.ErrorIs(t, <-first, c.first)
				require.ErrorIs(t, err, c.second)
				require.Equal(t, c.fetches, registry.fetches.Load())
				require.True(t, Done(registry, "1"))
			})
		})
	}
}
