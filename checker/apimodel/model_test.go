package apimodel_test

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/apimodel"
	"muster/model/run"
)

var bounds = apimodel.Bounds{
	Sync: 5 * time.Second, UnhealthyAfter: 15 * time.Second, RemovedAfter: 30 * time.Second,
	ExpirySlack: 8 * time.Second, Retained: time.Minute, UnusedOverride: 75 * time.Second,
}

const (
	instance   = " /nacos/v1/ns/instance?serviceName=a&ip=10.0.0.1&port=80"
	persistent = instance + "&ephemeral=false"
	list       = "GET /nacos/v1/ns/instance/list?serviceName=a"
	host       = `{"ip":"10.0.0.1","port":80,"clusterName":"DEFAULT","weight":1,"healthy":true,"enabled":true,` +
		`"ephemeral":true,"metadata":{}}`
	overGRPC = `{"namespace":"public","groupName":"DEFAULT_GROUP","serviceName":"a","type":"registerInstance",` +
		`"instance":` + host + `}`
	notJudged, right = "not judged", "right"
)

type history = []apimodel.Exchange

func at(second time.Duration, request string, status int) apimodel.Exchange {
	from := second * time.Second
	return apimodel.Exchange{From: from, To: from + time.Second/10, Period: 1, Request: request, Status: status}
}

func listed(second time.Duration, hosts string) apimodel.Exchange {
	e := at(second, list, 200)
	e.Answer = `{"reachProtectionThreshold":false,"hosts":[` + hosts + `]}`
	return e
}

func in(period int, e apimodel.Exchange) apimodel.Exchange {
	e.Period = period
	return e
}

func connected(second time.Duration, request, body string) apimodel.Exchange {
	e := at(second, request, 200)
	e.Connection, e.Body = "c", body
	return e
}

func TestTheModelJudgesOnlyWhatIsCertain(t *testing.T) {
	registered, slowRead := at(1, "POST"+instance, 200), listed(0, host)
	slowWrite, long := at(1, "POST"+instance, 400), strings.Repeat("x", 256)
	slowRead.To, slowWrite.To = 9*time.Second, 3*time.Second
	returns := func(second time.Duration) history {
		return history{
			connected(1, "InstanceRequest", overGRPC), at(7, "POST"+instance+"80", 200),
			at(13, "PUT"+instance+"80&enabled=false", 200), at(19, "DELETE"+instance+"80", 200),
			at(second, "POST"+instance+"80", 200), listed(second+6, host),
		}
	}
	for _, test := range []struct {
		name string
		history
		// last is the result of the last exchange.
		last string
	}{
		{"listed", history{registered, listed(7, host)}, right},
		{"lost", history{registered, listed(7, "")}, "answer.hosts lacks 10.0.0.1:80#DEFAULT"},
		{"twice", history{registered, listed(7, host+","+host)}, "has an element twice"},
		{"invented", history{listed(7, host)}, "must not have 10.0.0.1:80#DEFAULT"},
		{"changed", history{at(1, "POST"+instance+"&weight=2", 200), listed(7, host)}, "].weight is 1, but must be 2"},
		{"other metadata", history{at(1, "POST"+instance+`&metadata={"a":""}`, 200), listed(7, host)}, `be {"a":""}`},
		{"broken", history{listed(7, "{")}, "not JSON"},
		{"not recorded", history{at(7, list, 200)}, notJudged},
		{"refused", history{at(1, "POST"+instance, 400)}, "it is valid, but failed with status 400"},
		{"unanswered", history{at(1, "POST"+instance, 0)}, "it got no answer"},
		{"accepted", history{at(1, "PUT"+instance, 200)}, "it succeeded, although the service does not exist"},
		{"a read during the sync", history{registered, listed(5, "")}, notJudged},
		{"a read around a write", history{registered, slowRead}, notJudged},
		{"a write during the sync", history{registered, at(2, "DELETE"+instance, 200), listed(9, host)}, notJudged},
		{"a race", history{at(2, "POST"+persistent, 200), slowWrite}, notJudged},
		{"long metadata", history{at(1, "POST"+instance+`&metadata={"a":"`+long+`"}`, 400)}, notJudged},
		{"JSON in a string", history{
			connected(1, "InstanceRequest", strings.Replace(overGRPC, "{}", `"{}"`, 1)),
		}, notJudged},
		{"an unusual write", history{at(1, "POST"+instance+"&weight=1f", 200), listed(7, "")}, notJudged},
		{"an unusual refusal", history{at(1, "POST"+instance+"&weight=x", 400), listed(7, host)}, "must not have"},
		{"a switch", history{at(1, "PUT /nacos/v1/ns/operator/switches?entry=x", 200), listed(7, host)}, notJudged},
		{"turning unhealthy", history{registered, listed(20, host)}, right},
		{"unhealthy", history{registered, listed(26, host)}, "healthy is true"},
		{"expiring", history{registered, listed(35, host)}, notJudged},
		{"expired", history{registered, listed(40, host)}, "must not have"},
		{"an override stays", returns(60), right},
		{"an override expires", returns(85), notJudged},
		{"an override has expired", returns(100), "lacks 10.0.0.1:8080"},
		{"a write under a fault", history{in(0, registered), listed(7, "")}, notJudged},
		{"ephemeral after a fault", history{registered, in(2, listed(7, ""))}, notJudged},
		{"persistent after a fault", history{at(1, "POST"+persistent, 200), in(2, listed(99, ""))}, "lacks"},
		{"registered under a fault", history{in(0, at(1, "POST"+persistent, 200)), listed(99, "")}, "lacks"},
		{"deregistered under a fault", history{
			in(0, at(1, "POST"+persistent, 200)), in(0, at(2, "DELETE"+persistent, 200)), listed(99, host),
		}, "must not have"},
		{"perhaps deregistered", history{
			at(1, "POST"+persistent, 200), in(0, at(9, "DELETE"+persistent, 500)), in(2, listed(99, host)),
		}, notJudged},
		{"a race under a fault", history{
			in(0, at(1, "POST"+persistent, 200)), in(0, at(1, "DELETE"+persistent, 200)), listed(99, host),
		}, notJudged},
		{"hung up", history{
			connected(1, "InstanceRequest", overGRPC), connected(50, apimodel.HangUp, ""), listed(56, host),
		}, "must not have"},
	} {
		t.Run(test.name, func(t *testing.T) {
			last := apimodel.New(bounds).Judge(test.history)[len(test.history)-1]
			if last.Unjudged != "" {
				last.Problem += notJudged
			}
			require.Contains(t, cmp.Or(last.Problem, right), test.last)
		})
	}
}

func TestTheModelAllowsWhatNacosDoes(t *testing.T) {
	capped := bounds
	capped.MaxLease = 10 * time.Second
	const cluster = "PUT /nacos/v1/ns/cluster?serviceName=a&clusterName=DEFAULT&checkPort=80&" +
		`useInstancePort4Check=true&healthChecker={"type":"NONE"}`
	for name, h := range map[string]history{
		"a capped lease": {at(1, "POST"+instance, 200), listed(25, "")},
		"version 2":      {at(1, "POST"+strings.Replace(instance, "v1", "v2", 1), 200), listed(7, "")},
		"health": {
			at(1, "POST"+persistent, 200), at(7, cluster, 200),
			at(13, "PUT"+strings.Replace(instance, "/instance", "/health/instance", 1)+"&healthy=false", 400),
		},
	} {
		require.NotEmpty(t, apimodel.New(bounds).Judge(h)[len(h)-1].Problem, name)
		nacos := apimodel.New(capped)
		nacos.Traits = run.Traits{RoutesOnlyVersionOne: true, RefusesHealth: true}
		require.Empty(t, nacos.Judge(h)[len(h)-1].Problem, name)
	}
}

func FuzzWhatIsPlannedIsJudged(f *testing.F) {
	f.Add("", "POST"+persistent, "metadata={}", "ok")
	f.Add("", list, "", listed(0, host).Answer)
	f.Add("", "PUT /nacos/v1/ns/instance/beat?serviceName=G@@a", "beat="+host, `{"code":[]}`)
	f.Add("", "PUT /nacos/v1/ns/instance/metadata/batch?serviceName=a", "metadata={}&instances=[null]", "{}")
	f.Add("c", "InstanceRequest", overGRPC, "{}")
	f.Add("", apimodel.HangUp, "", "")
	f.Fuzz(func(t *testing.T, connection, request, body, answer string) {
		first, e := at(1, "POST"+instance, 200), at(7, request, 200)
		e.Connection, e.Body, e.Answer = connection, body, answer+" "
		planner := apimodel.New(bounds)
		require.True(t, planner.Plan(first, false))
		result := apimodel.New(bounds).Judge(history{first, e})[1]
		require.Equal(t, planner.Plan(e, true) && request != apimodel.HangUp, result.Unjudged == "")
	})
}
