package api_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/api"
)

func TestWeightedRepeatsRoutesAndOmitsMalformedLines(t *testing.T) {
	want := api.Route{Weight: 2, Method: "GET", Path: "/a", Parameters: api.Parameters{
		{Name: "ip", Mark: api.Required}, {Name: "app", Mark: api.Rare},
	}}
	table := []string{"", "2 GET", "GET /a ip!", "-1 GET /a", "2 GET /a ip! app"}
	require.Equal(t, []api.Route{want, want}, api.Weighted(table))
}

func TestTheTablesAreWellFormed(t *testing.T) {
	for _, line := range slices.Concat(api.Nacos2Routes, api.Routes, api.GlobalRoutes) {
		require.NotZero(t, api.ParseRoutes(line), line)
	}
}
