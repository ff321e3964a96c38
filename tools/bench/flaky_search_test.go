package main

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestOnlyAFailureWithTheSymptomCounts(t *testing.T) {
	const symptom, other = `{"Output": "lost\n"}`, `{"Output": "late\n"}`
	attribute := func(key, value string) string { return `{"Key": "muster.` + key + `", "Value": "` + value + `"}` }
	end := func(action string) string { return `{"Test": "TestA", "Action": "` + action + `"}` }
	for name, row := range map[string]struct {
		events []string
		want   testResult
	}{
		"a passing test logs it": {[]string{"go: downloading", symptom, end("pass")}, testResult{ran: true}},
		"a skipped test":         {[]string{symptom, attribute("cause", "unsupported"), end("skip")}, testResult{}},
		"another failure": {[]string{other, attribute("cause", "race"), end("fail")},
			testResult{ran: true, failed: true}},
		"with every seed": {[]string{other, attribute("cause", "always")}, testResult{broken: true}},
		"the second kind of failure": {[]string{
			other, attribute("level", "500µs"), attribute("cause", "race"),
			symptom, attribute("level", "5ms"), attribute("cause", "timing"), end("fail"),
		}, testResult{ran: true, failed: true, shown: true, cause: "timing", level: 5 * time.Millisecond}},
	} {
		var got testResult
		got.read([]byte(strings.Join(row.events, "\n")), fix{Test: "TestA", Symptom: regexp.MustCompile("lost")})
		assert.Equal(t, row.want, got, name)
	}
}
