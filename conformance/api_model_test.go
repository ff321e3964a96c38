package conformance_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/apimodel"
	"muster/model"
	"muster/nodes/golden"
)

// recordedStep holds the parts of a recording's step that the model needs.
type recordedStep struct {
	Wait    int64 `json:"wait_ms"`
	Quiet   int64 `json:"quiet_ms"`
	Until   int64 `json:"until_ms"`
	Request *struct {
		Method, Path         string
		Query, Form, Headers map[string]any
		Body                 *string
	}
	Conn               string
	Open, Close, Ended json.RawMessage
	GRPC               *struct {
		Type string
		JSON json.RawMessage
	}
	Response struct {
		Status int
		JSON   json.RawMessage
	}
}

// nacosSync is the longest time that Nacos took to show a write at all nodes.
const nacosSync = 2 * time.Second

func (s recordedStep) writes() bool {
	return s.Request != nil && s.Request.Method != http.MethodGet || s.Close != nil ||
		s.GRPC != nil && strings.HasSuffix(s.GRPC.Type, "InstanceRequest")
}

func encoded(parameters map[string]any) string {
	values := url.Values{}
	for name, value := range parameters {
		values.Set(name, fmt.Sprint(value))
	}
	return values.Encode()
}

// exchangesOf converts a recorded case, up to a step that a script cannot take or whose time is not known.
func exchangesOf(t *testing.T, c golden.Case) (all []apimodel.Exchange) {
	var now, synced time.Duration
	for _, raw := range c.Steps {
		var step recordedStep
		require.NoError(t, json.Unmarshal([]byte(strings.ReplaceAll(string(raw), "${run}", "1")), &step))
		now += time.Duration(step.Wait+step.Quiet+1) * time.Millisecond
		if step.writes() {
			synced = now + nacosSync
		}
		e := apimodel.Exchange{
			From: now, To: now, Period: 1, Status: step.Response.Status, Answer: string(step.Response.JSON),
		}
		switch r := step.Request; {
		case step.Until >= 15_000 || len(step.Open) > len("true") || step.Ended != nil,
			r != nil && (r.Body != nil || r.Headers != nil):
			return all
		case !step.writes() && step.Until == 0 && now < synced && step.Response.JSON != nil:
			continue // it may be stale
		case r != nil:
			e.Request, e.Body = r.Method+" "+r.Path+"?"+encoded(r.Query), encoded(r.Form)
		case step.GRPC != nil && step.Response.JSON != nil:
			var result struct{ ErrorCode int }
			require.NoError(t, json.Unmarshal(step.Response.JSON, &result))
			e.Connection, e.Request, e.Body = step.Conn, step.GRPC.Type, string(step.GRPC.JSON)
			e.Status = cmp.Or(result.ErrorCode, http.StatusOK)
		case step.Close != nil:
			e.Connection, e.Request = step.Conn, apimodel.HangUp
		default:
			continue
		}
		all = append(all, e)
	}
	return all
}

func TestTheModelAgreesWithTheRecordingsOfNacos(t *testing.T) {
	// Sync is 0, because a recording waits where a step depends on an earlier one.
	bounds := apimodel.Bounds{
		UnhealthyAfter: 15 * time.Second, RemovedAfter: 30 * time.Second, ExpirySlack: 8 * time.Second,
		Retained: time.Minute, UnusedOverride: 75 * time.Second,
	}
	judged, differing, intended := 0, 0, golden.Intended()
	intended["grpc-query/list-other-node"] = "it writes again before the first write has reached the other nodes"
	for _, file := range golden.Files("nacos2") {
		cases, err := golden.Read(file)
		require.NoError(t, err)
		for _, c := range cases {
			name, exchanges := file+"/"+c.ID, exchangesOf(t, c)
			m := apimodel.New(bounds)
			m.Ignore(model.Service{Namespace: model.DefaultNamespace, Group: model.DefaultGroup, Name: "other-cases"})
			for i, result := range m.Judge(exchanges) {
				if result.Unjudged == "" {
					judged++
				}
				if result.Problem != "" && intended[name] != "" {
					differing++
				} else {
					assert.Empty(t, result.Problem, "%s: %s %s", name, exchanges[i].Request, exchanges[i].Body)
				}
			}
		}
	}
	require.Equal(t, [2]int{1470, 12}, [2]int{judged, differing}, "docs/measurements.md has these counts")
}
