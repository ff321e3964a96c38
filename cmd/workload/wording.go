package main

import (
	"net/http"
	"net/url"
	"sync"

	"muster/model/api"
)

// wording holds the functions by which a client varies its requests without changing their meaning; see
// model.Variety.Omissions. They are nil if it does not.
type wording struct {
	http func(method, path string, parameters url.Values) (form bool)
	grpc func(body []byte) []byte
}

// wordingOf returns the wording of the client with a name.
func (p process) wordingOf(name string) wording {
	if !p.load.Variety.Omissions {
		return wording{}
	}
	var mu sync.Mutex // redos and polls have goroutines of their own
	random := p.stream("wording of " + name)
	toss := func() bool {
		mu.Lock()
		defer mu.Unlock()
		return random.IntN(2) == 0
	}
	readsForms := p.load.Variety.NeedsNacos2() != "" // only such a load is sure not to meet Nacos 1.x
	return wording{
		http: func(method, path string, parameters url.Values) bool {
			api.Reword(method, path, parameters, toss)
			return readsForms && (method == http.MethodPost || method == http.MethodPut) && toss()
		},
		grpc: func(body []byte) []byte { return api.RewordJSON(body, toss) },
	}
}
