package live

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/drill"
	"muster/internal/runner/operated"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/model"
	"muster/model/testing/slow"
	"muster/nodes/client"
	"muster/scenarios"
)

// runScripts runs scripted clients against the node. If interrupt is not nil, it ends the run once that returns true.
func (p *proxied) runScripts(
	t *testing.T, interrupt func() bool, scripts ...model.Scripted,
) (result runner.Result, log string) {
	s := drill.WatchScenario()
	s.Load = model.Load{Timeout: 10 * time.Second, BeatInterval: 5 * time.Second, Scripted: scripts}
	s.Lasts, s.Expect, s.Sometimes = 3*time.Second, scenarios.Expect{verdict.Running: verdict.Holds}, nil
	spec := source.Spec{Live: true, Login: p.login, Variant: source.Variant{Protocol: string(scripts[0].Protocol)}}
	spec, err := operated.WithTarget(t.Context(), spec, p.address, s)
	require.NoError(t, err)
	var printed strings.Builder
	on, fitted, err := open.Prepare(t.Context(), spec, []scenarios.Scenario{s}, &sharedWriter{to: &printed})
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		for interrupt != nil && ctx.Err() == nil {
			if time.Sleep(10 * time.Millisecond); interrupt() {
				cancel()
			}
		}
	}()
	result = runner.Runner{System: on}.One(ctx, on.Job(t.TempDir(), fitted[0], 1))
	return result, printed.String()
}

func disabledInstance(protocol model.Protocol) model.Scripted {
	return model.Scripted{Name: "a", Protocol: protocol, Node: 1, Service: "s", Number: 1,
		Actions: []model.Action{{At: time.Second / 2, Do: model.Register, Disabled: true}}}
}

func TestCleanUpRemovesWhatNoListShows(t *testing.T) {
	slow.Test(t, "it runs in real time")
	t.Parallel()
	var running sync.WaitGroup // the cases mostly wait, so they need not take turns
	defer running.Wait()
	for api, c := range map[string]struct {
		offer    offer
		protocol model.Protocol
	}{
		"v1":        {offer{routes: "/v1/"}, model.HTTP},
		"v3":        {offer{routes: "/v3/", login: true}, model.HTTP},
		"v3-client": {offer{routes: "/v3/client/"}, model.HTTP},
		"grpc":      {offer{grpc: true}, model.GRPC},
	} {
		test := func(t *testing.T) {
			p, scripts := c.offer.start(t), []model.Scripted{disabledInstance(c.protocol)}
			if api == "v1" || api == "v3" {
				for _, name := range []string{"new", "up"} { // up exists already
					scripts = append(scripts, model.Scripted{Name: name, Node: 1, Service: name,
						Actions: []model.Action{{Do: model.CreateNamespace}}})
				}
			}
			result, log := p.runScripts(t, nil, scripts...)
			require.NoError(t, result.Err, log)
			require.Empty(t, result.Run.Interrupted, log)
			require.Equal(t, api, result.Run.Options["api"])
			history, err := result.Job.Folder.ReadHistory()
			require.NoError(t, err)
			var service model.Service
			for _, r := range history.Records {
				if r.Call == model.Register && r.Phase == model.OK {
					service = r.Service
				}
			}
			require.NotZero(t, service, "the instance was registered")

			// A node refuses to delete a service that has an instance, even a disabled one.
			p.direct.DeleteService(t.Context(), client.Only(0), service)
			left, answer := p.direct.ListServices(t.Context(), client.Only(0), service.Namespace, service.Group)
			require.NoError(t, answer.Err)
			require.Empty(t, left)
			namespaces, _ := p.direct.ListNamespaces(t.Context(), client.Only(0))
			require.Equal(t, []string{"up"}, namespaces)
		}
		running.Go(func() { t.Run(api, test) })
	}
}

// An interrupted run reports no other error, so the warning must not depend on one.
func TestCleanUpWarnsAfterAnInterrupt(t *testing.T) {
	slow.Test(t, "it retries for half a minute in real time")
	t.Parallel()
	var isRegistered atomic.Bool
	p := offer{routes: "/v3/client/", refuses: func(r *http.Request) bool {
		if r.Method == http.MethodPost {
			isRegistered.Store(true)
		}
		return r.Method == http.MethodDelete && isRegistered.Load()
	}}.start(t)
	result, log := p.runScripts(t, isRegistered.Load, disabledInstance(model.HTTP))
	require.ErrorIs(t, result.Err, context.Canceled)
	require.Regexp(t,
		`warning: the clean-up of the namespace muster-\w+ is incomplete: .*could not remove 10.3.0.1:`, log)
}
