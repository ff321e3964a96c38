package worker

import (
	"net/http"
	"net/url"
	"sync"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/protocol"
	"muster/model/api"
)

// wordingOf returns the wording of the client with a name.
func (c Config) wordingOf(name string) protocol.Wording {
	if !c.Load.Variety.Omissions && !c.OmitsDefaults {
		return protocol.Wording{}
	}
	var mu sync.Mutex // redos and polls have goroutines of their own
	random := draw.Stream(c.Seed, "wording of "+name)
	toss := func() bool {
		mu.Lock()
		defer mu.Unlock()
		return c.OmitsDefaults || random.IntN(2) == 0
	}
	readsForms := c.Load.Variety.NeedsNacos2() != "" // only such a load is sure not to meet Nacos 1.x
	return protocol.Wording{
		HTTP: func(method, path string, parameters url.Values) bool {
			api.Reword(method, path, parameters, toss)
			return readsForms && (method == http.MethodPost || method == http.MethodPut) && toss()
		},
		GRPC: func(body []byte) []byte { return api.RewordJSON(body, toss) },
	}
}
