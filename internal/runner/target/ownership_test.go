package target

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/api"
)

func scripted(service string, calls ...model.Call) model.Load {
	script := model.Scripted{Name: "a", Service: service}
	for _, call := range calls {
		script.Actions = append(script.Actions, model.Action{Do: call})
	}
	return model.Load{Scripted: []model.Scripted{script}}
}

func TestRefusals(t *testing.T) {
	for reason, load := range map[string]model.Load{
		"which no script creates": scripted("staging", model.DeleteNamespace),
		"has the action send":     scripted("", model.Send),
		"has the action new":      scripted("a", "new"),
		`its "@@"`:                scripted("payments@@orders", model.Register),
		`its "../"`:               {Prefix: "../../public/DEFAULT_GROUP/"},
		"contains a slash":        {ServersAlsoIn: "a/b"},
		"at most 44 characters":   scripted(strings.Repeat("a", maxName+1), model.CreateNamespace),
		"load.store":              {Store: model.Keys},
		"load.variety.scopes":     {Variety: model.Variety{Scopes: true}},
		"load.variety adds":       {Variety: model.Variety{Administration: true}},
	} {
		_, err := ScopeOf("1").Confine(load)
		require.ErrorIs(t, err, ErrNotOwned, reason)
		require.ErrorContains(t, err, reason)
	}
}

func TestConfineRenamesEveryNamespace(t *testing.T) {
	load := scripted("qa", model.CreateNamespace, model.DeleteNamespace)
	load.Namespace, load.ServersAlsoIn, load.Prefix = "prod", "public", "my-"
	confined, err := ScopeOf("1").Confine(load)
	require.NoError(t, err)
	require.Equal(t, "muster-1", confined.Namespace)
	require.Equal(t, []string{"muster-1-my-qa", "muster-1-public"}, OtherNamespaces(confined))
	require.Len(t, ScopeOf(NewToken()).Rename(strings.Repeat("a", maxName)), api.MaxNamespace)
}

func TestOwns(t *testing.T) {
	for namespace, want := range map[string]bool{
		"muster-1": true, "muster-1-qa": true, "muster-12": false, "muster-": false, "public": false, "": false,
	} {
		require.Equal(t, want, ScopeOf("1").Owns(namespace), namespace)
	}
}
