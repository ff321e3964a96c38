package golden

import (
	"encoding/json"
	"strings"
)

// Outcome classifies the result of a case.
type Outcome string

// The outcomes, from best to worst, and Skipped.
const (
	Strict     Outcome = "strict"     // everything is as recorded
	Compatible Outcome = "compatible" // no client would notice a difference
	Different  Outcome = "different"
	// Skipped cases need a different number of nodes than the cluster has, or an API that it has dropped.
	Skipped Outcome = "skipped"
)

// Result is the result of one case.
type Result struct {
	File    string  `json:"file"`
	Case    string  `json:"case"`
	About   string  `json:"about"`
	Topic   string  `json:"topic"`
	Outcome Outcome `json:"outcome"`
	// Needs names the dropped API because of which the case was skipped, if any.
	Needs string `json:"needs,omitempty"`
	// Plays is the number of attempts.
	Plays int `json:"plays"`
	// Differences come from the last attempt.
	Differences []Difference `json:"differences,omitempty"`
}

// Name returns "file/case", as in the lists of differences.
func (r Result) Name() string { return r.File + "/" + r.Case }

// Difference is one way in which an answer is not as recorded.
type Difference struct {
	// Text says where and how.
	Text string `json:"text"`
	// Step is the number of the case's step, from 0.
	Step int `json:"-"`
	// Minor is set if no client acts on the difference.
	Minor bool `json:"minor,omitempty"`
}

// Topics are the subjects of cases, in table order.
var Topics = []string{
	"instance", "beat", "list", "service", "operator", "client", "core", "console", "namespace", "access",
	"grpc-connection", "grpc-instance", "grpc-query", "grpc-subscribe", "grpc-random", "udp",
}

// pathTopics maps paths to topics. The first match wins.
var pathTopics = []struct{ path, topic string }{
	{"/ns/instance/beat", "beat"}, {"/ns/instance/list", "list"}, {"/ns/instance", "instance"},
	{"/ns/service", "service"}, {"/ns/catalog", "service"}, {"/ns/cluster", "service"}, {"/ns/health", "service"},
	{"/ns/client", "client"}, {"/ns/", "operator"}, {"/console/namespace", "namespace"}, {"/console/", "console"},
}

// Topic derives a case's topic from its file, its id or its first request.
func Topic(file string, c Case) string {
	switch {
	case profileOf(file) == withAccounts:
		return "access"
	case strings.HasPrefix(file, "grpc-"):
		return file
	case strings.HasSuffix(file, "-udp"):
		return "udp"
	case strings.HasPrefix(c.ID, "beat-"):
		return "beat"
	}
	for _, raw := range c.Steps {
		var asked struct {
			Request *struct {
				Path string `json:"path"`
			} `json:"request"`
		}
		if json.Unmarshal(raw, &asked) != nil || asked.Request == nil {
			continue
		}
		for _, each := range pathTopics {
			if strings.Contains(asked.Request.Path, each.path) {
				return each.topic
			}
		}
		break
	}
	return "core"
}
