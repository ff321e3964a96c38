package target

import (
	"context"
	"net/http"

	"muster/model"
	"muster/registries/access"
)

// OffersLinearizableReads reports whether all nodes understand read=linearizable in a list of Access.API. That is an
// extension of Nacos's API. A successful list does not show it, because Nacos ignores unknown parameters. So a node
// must also refuse a mode that does not exist. Without an HTTP API, the result is false.
func (c NacosAPI) OffersLinearizableReads(ctx context.Context) bool {
	if c.Access.API == access.GRPCOnly {
		return false
	}
	path := v1List
	if c.Access.API.IsV3() {
		path = v3List
	}
	list := func(mode model.ReadMode) answers { return c.get(ctx, path+"&read="+string(mode)) }
	refused := func(a answer) bool { return a.status == http.StatusBadRequest }
	// A node that has no leader fails or waits. That is for the run to judge.
	attempted := func(a answer) bool { return a.ok() || a.err != nil || a.status == http.StatusServiceUnavailable }
	return list("unknown").all(refused) && list(model.ReadLocal).all(answer.ok) &&
		list(model.ReadLinearizable).all(attempted)
}
