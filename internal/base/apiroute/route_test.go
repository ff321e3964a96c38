package apiroute_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/base/apiroute"
	"muster/model/api"
)

func TestWeightedRepeatsRoutesAndOmitsMalformedLines(t *testing.T) {
	want := apiroute.Route{Weight: 2, Method: "GET", Path: "/a", Parameters: apiroute.Parameters{
		{Name: "ip", Mark: apiroute.Required}, {Name: "app", Mark: apiroute.Rare},
	}}
	table := []string{"", "2 GET", "GET /a ip!", "-1 GET /a", "2 GET /a ip! app"}
	require.Equal(t, []apiroute.Route{want, want}, apiroute.Weighted(table))
}

func TestTheTablesAreWellFormed(t *testing.T) {
	for _, line := range slices.Concat(api.Nacos2Routes, api.Routes, api.GlobalRoutes) {
		require.NotZero(t, apiroute.Parse(line), line)
	}
}
