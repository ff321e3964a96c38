package requests

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/api"
)

const (
	// stepPause keeps the steps of a sequence in order, although different clients perform them.
	stepPause = 10 * time.Millisecond
	// closedPort is where the scripts ask for pushes over UDP. Nothing acknowledges those.
	closedPort = 9
)

// Expand returns a step of a Cluster's sequence with values for its placeholders: the sequence's token, from 0 to 255,
// the port of its UDP socket, and the ids of its connections by name.
func Expand(step api.Step, token, udpPort int, ids map[string]string) api.Step {
	pairs := []string{
		"${run}", fmt.Sprint(token), Host, fmt.Sprintf("198.18.%d.", token),
		"${port:" + udpSocket + "}", fmt.Sprint(udpPort),
	}
	for name, id := range ids { // no placeholder begins with another, so their order does not matter
		quoted := encode(id)
		pairs = append(pairs, "${conn:"+name+"}", string(quoted[1:len(quoted)-1]))
	}
	return copied(step, pairs...)
}

// copied returns a deep copy of a step, in whose JSON it has replaced pairs of texts.
func copied(step api.Step, pairs ...string) (made api.Step) {
	if err := json.Unmarshal([]byte(strings.NewReplacer(pairs...).Replace(string(encode(step)))), &made); err != nil {
		panic(err) // the replacements are valid within strings
	}
	return made
}

// WithFewerReads returns a Cluster's sequence without three in four of its reads, for a caller that compares no
// answers.
func (s Sequence) WithFewerReads(random *rand.Rand) Sequence {
	return slices.DeleteFunc(slices.Clone(s), func(step api.Step) bool {
		gets := step.Request != nil && step.Request.Method == "GET" && step.Request.Query["udpPort"] == ""
		queries := step.Call != nil && action{rpc: step.Call.Type}.reads()
		isRead := gets || queries
		return isRead && random.IntN(4) > 0
	})
}

// Scripts returns the clients that send a Cluster's sequence from a time on: one for each node that it asks over HTTP,
// and one for each connection. Their names begin with name. Sequences with the same token, from 0 to 255, share their
// services and addresses. Headers and unusual setups of connections are left out, and a request that names a connection
// names an unknown one.
func (s Sequence) Scripts(name string, token int, at time.Duration) (scripts []model.Scripted) {
	index := map[string]int{}
	begin := func(key string, protocol model.Protocol, node int) {
		index[key] = len(scripts)
		scripts = append(scripts,
			model.Scripted{Name: fmt.Sprintf("%s-%d", name, len(scripts)+1), Protocol: protocol, Node: node + 1})
	}
	add := func(key string, action model.Action) {
		action.At, at = at, at+stepPause
		scripts[index[key]].Actions = append(scripts[index[key]].Actions, action)
	}
	for _, step := range s {
		step = Expand(step, token, closedPort, nil)
		switch r := step.Request; {
		case r != nil:
			key := fmt.Sprint(step.Node)
			if _, begun := index[key]; !begun {
				begin(key, model.HTTP, step.Node)
			}
			add(key, model.Action{Do: model.Send, Request: r.Method + " " + r.Target(), Body: r.Form.Encode()})
		case step.Open != nil:
			begin(step.Connection, model.GRPC, step.Node)
		case step.Call != nil:
			add(step.Connection, model.Action{Do: model.Send, Request: step.Call.Type, Body: string(step.Call.JSON)})
		case step.Close:
			add(step.Connection, model.Action{Do: model.ClientSilent, HangUp: true})
		}
		at += step.Pause()
	}
	return slices.DeleteFunc(scripts, func(script model.Scripted) bool { return !script.Sends() })
}
