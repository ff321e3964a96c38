package golden

import (
	"encoding/json"
	"strings"
)

// Outcome is how a case came out.
type Outcome string

// Outcomes, from the best to the worst; Skipped is none of them.
const (
	Strict     Outcome = "strict"     // everything is as recorded
	Compatible Outcome = "compatible" // no client would notice a difference
	Different  Outcome = "different"
	// Skipped cases hold for three members, and there are fewer or more; or they ask more nodes than there are, and do
	// not match.
	Skipped Outcome = "skipped"
)

// Result is how one case came out.
type Result struct {
	File    string  `json:"file"`
	Case    string  `json:"case"`
	About   string  `json:"about"`
	Topic   string  `json:"topic"`
	Outcome Outcome `json:"outcome"`
	// Plays is how often it was played.
	Plays int `json:"plays"`
	// Differences are those of the last play.
	Differences []Difference `json:"differences,omitempty"`
}

// Name is the case's, as lists of differences have it.
func (r Result) Name() string { return r.File + "/" + r.Case }

// Difference is one way in which an answer is not as recorded.
type Difference struct {
	// Text says where and how.
	Text string `json:"text"`
	// Step is the number of the case's step, from 0.
	Step int `json:"-"`
	// Minor: no client acts on it.
	Minor bool `json:"minor,omitempty"`
}

// Topics are what cases are about, in the order in which tables have them.
var Topics = []string{
	"instance", "beat", "list", "service", "operator", "client", "core", "console", "namespace", "access",
	"grpc-connection", "grpc-instance", "grpc-query", "grpc-subscribe", "grpc-random", "udp",
}

// pathTopics are the topics of paths below /nacos/v1 and so on; the first that fits counts.
var pathTopics = []struct{ path, topic string }{
	{"/ns/instance/beat", "beat"}, {"/ns/instance/list", "list"}, {"/ns/instance", "instance"},
	{"/ns/service", "service"}, {"/ns/catalog", "service"}, {"/ns/cluster", "service"}, {"/ns/health", "service"},
	{"/ns/client", "client"}, {"/ns/", "operator"}, {"/console/namespace", "namespace"}, {"/console/", "console"},
}

// Topic is what a case of a file is about: what its name says, or what it asks for first.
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
