package checker

import (
	"testing"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestAnswers(t *testing.T) {
	const service = " /nacos/v1/ns/service?serviceName=jobs"
	sends := func(s *sketch, when float64, request string, status int) *sketch {
		return s.does("c1", model.Send, "n1", when, when+0.1, model.OK, func(invoked, answer *model.Record) {
			invoked.Names, answer.Status = []string{request}, status
		})
	}
	createsTwice := func(status int) *sketch {
		return sends(sends(ephemeralSketch(100), 20, "POST"+service, 200), 70, "POST"+service, status)
	}
	nacos1 := createsTwice(200)
	nacos1.in.Run.Profile = "nacos1"
	shared := createsTwice(200).does("c2", model.DeleteService, "n1", 30, 31, model.OK, func(invoked, _ *model.Record) {
		invoked.Service.Name = "jobs"
	})
	harm := createsTwice(200).judged(t, Answers).Incidents[0].Harm()
	require.Regexp(t, `: it succeeded, although the service exists\.$`, harm, "the cause ends an incident")
	checkExamples(t, Answers, []example{
		{"a right refusal", createsTwice(400), Holds, "2 of 2 requests checked"},
		{"a wrong success", createsTwice(200), Violated,
			"it succeeded, although the service exists; the service's last write was POST"},
		{"a fault in between", createsTwice(200).fault(run.KindIsolate, 26, 30), Holds, "1 of 2 requests checked"},
		{"a fault afterwards", createsTwice(200).fault(run.KindIsolate, 80, 85), Violated, "the service exists"},
		{"a short timeout", createsTwice(0), Holds, "1 of 2 requests checked"},
		{"a lost disk", createsTwice(200).fault(run.KindWipeDisk, 1, 2), Undecided, "had a fault"},
		{"the start", sends(ephemeralSketch(100), 2, "POST"+service, 500), Undecided, "was starting"},
		{"another client's service", shared, Undecided, "more than send actions"},
		{"another profile", nacos1, Undecided, "nacos1"},
	})
}
