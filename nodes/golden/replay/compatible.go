package replay

import (
	"net/http"
	"slices"
	"strings"
)

// fields names the JSON members that a client acts on. A value counts if all names on its path do. Nil means all.
type fields map[string]bool

// metadata is the member whose keys are the user's. All of them count.
const metadata = "metadata"

var (
	// everyField applies to answers for tools and consoles, which may show any field.
	everyField fields
	// onlyCode applies to failures, whose text is for people.
	onlyCode = fields{"code": true}
	// sdkFields are what the SDKs read of answers and pushes; package golden's comment has the reasons.
	sdkFields = fieldsOf(
		// the envelopes of HTTP v2, heartbeats and gRPC
		"code data resultCode errorCode requestId",
		// a service's list of instances
		"name groupName clusters cacheMillis hosts lastRefTime allIPs reachProtectionThreshold",
		// an instance
		"instanceId ip port weight healthy enabled ephemeral clusterName serviceName service metadata",
		// the answer to a heartbeat, and the server's health
		"clientBeatInterval lightBeatEnabled status",
		// services, and one service
		"count doms services protectThreshold selector type expression",
		// gRPC: connections, answers and pushes
		"connectionId serverIp serverPort serviceInfo serviceNames namespace",
	)
)

func fieldsOf(lists ...string) fields {
	all := fields{}
	for _, list := range lists {
		for name := range strings.FieldsSeq(list) {
			all[name] = true
		}
	}
	return all
}

// include reports whether the value at a JSON pointer counts.
func (f fields) include(at string) bool {
	if f == nil {
		return true
	}
	for name := range strings.SplitSeq(strings.TrimPrefix(at, "/"), "/") {
		if name == metadata && f[metadata] {
			return true
		}
		if !isIndex(name) && !f[name] {
			return false
		}
	}
	return true
}

// inMetadata reports whether a JSON pointer is inside metadata, where additional keys count too.
func inMetadata(at string) bool {
	return slices.Contains(strings.Split(at, "/"), metadata)
}

func isIndex(name string) bool { return strings.Trim(name, "0123456789") == "" }

// sdkPaths are the HTTP paths that SDKs use, in either version.
var sdkPaths = []string{"/ns/instance", "/ns/service", "/ns/operator/metrics"}

// actedOn returns the fields of an HTTP answer that clients act on.
func actedOn(path string, status int) fields {
	if status != http.StatusOK {
		return onlyCode
	}
	_, version, _ := strings.Cut(path, "/nacos/v")
	for _, each := range sdkPaths {
		if len(version) > 1 && strings.HasPrefix(version[1:], each) {
			return sdkFields
		}
	}
	return everyField
}

// sameOutcome reports whether two statuses are in one class: success, forbidden or failure.
func sameOutcome(a, b int) bool {
	outcome := func(status int) int {
		switch status {
		case http.StatusOK, http.StatusForbidden:
			return status
		}
		return http.StatusInternalServerError
	}
	return outcome(a) == outcome(b)
}
