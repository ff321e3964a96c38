package model

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAScriptSendsOnlyWellFormedRequests(t *testing.T) {
	for _, test := range []struct {
		protocol Protocol
		action   Action
		problem  string
	}{
		{HTTP, Action{Do: Send, Request: "GET /a?b=%zz"}, ""},
		{GRPC, Action{Do: Send, Request: "HealthCheckRequest", Freeze: time.Second}, ""},
		{HTTP, Action{Do: Send}, "a method and an encoded path"},
		{HTTP, Action{Do: Send, Request: "GET @other.example/a"}, "a method and an encoded path"},
		{HTTP, Action{Do: Send, Request: "GET /a\r\nHost:b"}, "a method and an encoded path"},
		{GRPC, Action{Do: Send, Request: "GET /a"}, "protocol grpc a type"},
		{HTTP, Action{Do: Send, Request: "GET /a", Freeze: time.Second}, "freezes for 1s"},
		{HTTP, Action{Do: ClientSilent, Body: "a=b"}, "has a request or a body"},
		{HTTP, Action{Do: Observe}, "service are required"},
	} {
		script := Scripted{Name: "a", Node: 1, Protocol: test.protocol, Actions: []Action{test.action}}
		if err := (Load{Timeout: time.Second, Scripted: []Scripted{script}}).Validate(); test.problem == "" {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, test.problem)
		}
	}
}
