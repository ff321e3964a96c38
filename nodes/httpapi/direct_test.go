package httpapi

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/imitation"
	"muster/nodes/registry"
)

func serviceNamed(name string) model.Service {
	return model.Service{Namespace: model.DefaultNamespace, Group: model.DefaultGroup, Name: name}
}

// registerKept registers 127.0.0.9:80 in the service "kept", as if through another node.
func registerKept(ctx context.Context, o Options) error {
	instance := registry.Published{IP: "127.0.0.9", Port: 80, Cluster: model.DefaultCluster, Weight: 1, Enabled: true}
	return o.Propose(ctx,
		registry.Command{Kind: registry.RegisterPersistent, Service: serviceNamed("kept"), Instance: &instance})
}

func TestWritesThatNeedOnlyRaftBypassTheOwner(t *testing.T) {
	owner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusTeapot)
	}))
	defer owner.Close()
	const both, batch = "nacos1 nacos2", "instance/metadata/batch"
	for _, c := range []struct{ method, path, parameters, directAs string }{
		{"POST", "instance", "serviceName=new ephemeral=false", both},
		{"POST", "instance", "serviceName=new", ""},
		{"DELETE", "instance", "serviceName=kept ephemeral=false", both},
		{"DELETE", "instance", "serviceName=leased", ""},
		{"PUT", "instance", "serviceName=kept ephemeral=false", both},
		{"PUT", "instance", "serviceName=leased", "nacos2"},
		{"PUT", "instance", "serviceName=new", ""},
		{"PATCH", "instance", "serviceName=kept", both},
		{"PATCH", "instance", "serviceName=leased", "nacos2"},
		{"PATCH", "instance", "serviceName=new", ""},
		{"PUT", "health", "serviceName=kept healthy=true", both},
		{"PUT", "health/instance", "serviceName=leased healthy=true", "nacos2"},
		{"PUT", batch, "serviceName=kept metadata=a=b consistencyType=persist", both},
		{"DELETE", batch, `serviceName=kept metadata=a=b instances=[{"ephemeral":false}]`, both},
		{"PUT", batch, "serviceName=leased metadata=a=b consistencyType=ephemeral", "nacos2"},
		{"PUT", "instance/beat", "serviceName=leased ephemeral=false", ""},
	} {
		for _, state := range []registry.Options{
			{Profile: registry.Nacos1}, {Profile: registry.Nacos2},
			{Profile: registry.Nacos2, Imitate: imitation.Nacos()},
		} {
			n := newNode(t, func(o *Options) {
				*o = optionsFor(o.Self, state.Profile, io.Discard)
				o.Owner = func(string) string { return owner.Listener.Addr().String() }
				if state.Imitate != nil {
					o.Registry = registry.New(state)
				}
			})
			require.NoError(t, registerKept(t.Context(), n.Options))
			require.NoError(t, n.Registry.RegisterEphemeral(serviceNamed("leased"),
				registry.Published{IP: "127.0.0.9", Port: 80, Cluster: model.DefaultCluster}))
			parameters := strings.Fields(c.parameters + " ip=127.0.0.9 port=80")
			status, body := n.ask(t, c.method, "/nacos/v1/ns/"+c.path, parameters...)
			direct := state.Imitate == nil && strings.Contains(c.directAs, string(state.Profile))
			require.Equal(t, direct, status != http.StatusTeapot, "%v as %s: %s", c, state.Profile, body)
		}
	}
}

func TestADirectUpdateSeesARegistrationAtAnotherNode(t *testing.T) {
	for _, profile := range []registry.Profile{registry.Nacos1, registry.Nacos2} {
		for _, method := range []string{"PUT", "PATCH"} {
			n := newNode(t, func(o *Options) {
				*o = optionsFor(o.Self, profile, io.Discard)
				o.Barrier = func(ctx context.Context) error { return registerKept(ctx, *o) }
			})
			status, body := n.ask(t, method, instancePath,
				"serviceName=kept", "ip=127.0.0.9", "port=80", "ephemeral=false", "weight=2")
			require.Equal(t, http.StatusOK, status, "%s as %s: %s", method, profile, body)
		}
	}
}

func TestADirectPatchFailsAtANodeThatCannotCatchUp(t *testing.T) {
	n := newNode(t, func(o *Options) {
		o.Barrier = func(context.Context) error { return context.DeadlineExceeded }
	})
	require.NoError(t, registerKept(t.Context(), n.Options))
	status, body := n.ask(t, "PATCH", instancePath, "serviceName=kept", "ip=127.0.0.9", "port=80", "weight=2")
	require.Equal(t, http.StatusInternalServerError, status, body)
}
