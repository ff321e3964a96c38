package requests

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"time"

	"muster/model"
)

// scriptStep holds the parts of a step that a scripted client can perform.
type scriptStep struct {
	Node    int
	Request *struct {
		Method, Path string
		Query, Form  map[string]string
	}
	Conn  string
	Open  json.RawMessage
	Close bool
	GRPC  *struct {
		Type string
		JSON json.RawMessage
	}
	Wait   int64 `json:"wait_ms"`
	Settle int64 `json:"settle_ms"`
}

const (
	// stepPause keeps the steps of a sequence in order, although different clients perform them.
	stepPause = 10 * time.Millisecond
	// closedPort is where the scripts ask for pushes over UDP. Nothing acknowledges those.
	closedPort = "9"
)

func decodeStep(text string) (step scriptStep) {
	if err := json.Unmarshal([]byte(text), &step); err != nil {
		panic(err) // this package has encoded it
	}
	return step
}

// WithFewerReads returns a Cluster's sequence without three in four of its reads, for a caller that compares no
// answers.
func (s Sequence) WithFewerReads(random *rand.Rand) Sequence {
	return slices.DeleteFunc(slices.Clone(s), func(text json.RawMessage) bool {
		step := decodeStep(string(text))
		isRead := step.Request != nil && step.Request.Method == "GET" && step.Request.Query["udpPort"] == "" ||
			step.GRPC != nil && action{rpc: step.GRPC.Type}.reads()
		return isRead && random.IntN(4) > 0
	})
}

// Scripts returns the clients that send a Cluster's sequence from a time on: one for each node that it asks over HTTP,
// and one for each connection. Their names begin with name. Sequences with the same token, from 0 to 255, share their
// services and addresses. Headers and unusual setups of connections are left out, and a request that names a connection
// names an unknown one.
func (s Sequence) Scripts(name string, token int, at time.Duration) (scripts []model.Scripted) {
	placeholders := strings.NewReplacer("${run}", fmt.Sprint(token), Host, fmt.Sprintf("198.18.%d.", token),
		"${port:"+udpSocket+"}", closedPort)
	index := map[string]int{}
	begin := func(key string, protocol model.Protocol, node int) {
		index[key] = len(scripts)
		scripts = append(scripts,
			model.Scripted{Name: fmt.Sprintf("%s-%d", name, len(scripts)+1), Protocol: protocol, Node: node + 1})
	}
	add := func(key string, action model.Action) {
		action.At, at = at, at+stepPause
		scripts[index[key]].Deeds = append(scripts[index[key]].Deeds, action)
	}
	for _, text := range s {
		step := decodeStep(placeholders.Replace(string(text)))
		switch r := step.Request; {
		case r != nil:
			key := fmt.Sprint(step.Node)
			if _, begun := index[key]; !begun {
				begin(key, model.HTTP, step.Node)
			}
			line := strings.TrimSuffix(r.Method+" "+r.Path+"?"+encodeForm(r.Query), "?")
			add(key, model.Action{Do: model.Send, Request: line, Body: encodeForm(r.Form)})
		case step.Open != nil:
			begin(step.Conn, model.GRPC, step.Node)
		case step.GRPC != nil:
			add(step.Conn, model.Action{Do: model.Send, Request: step.GRPC.Type, Body: string(step.GRPC.JSON)})
		case step.Close:
			add(step.Conn, model.Action{Do: model.ClientSilent, HangUp: true})
		}
		at += time.Duration(step.Wait+step.Settle) * time.Millisecond
	}
	return slices.DeleteFunc(scripts, func(script model.Scripted) bool { return !script.Sends() })
}

func encodeForm(given map[string]string) string {
	form := url.Values{}
	for name, value := range given {
		form.Set(name, value)
	}
	return form.Encode()
}
