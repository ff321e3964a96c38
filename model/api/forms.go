package api

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
)

// defaults holds what an optional parameter means if it is absent, as clients write it.
var defaults = map[string][]string{
	"namespaceId": {"public"}, "groupName": {"DEFAULT_GROUP"}, "clusterName": {"DEFAULT"}, "clusters": {""},
	"weight": {"1"}, "enabled": {"true"}, "healthy": {"true"}, "ephemeral": {"true"}, "metadata": {"{}"},
	"healthyOnly": {"false"}, "protectThreshold": {"0"},
}

// defaultOf returns what it means if a request omits a parameter, or nil if it must not.
func defaultOf(r Route, name string) []string {
	// The mark on the namespace only keeps sequences apart.
	isolates := name == "namespaceId" && strings.Contains(r.Path, "/ns/") && r.Parameters.Has(name, Required)
	patches := r.Method == http.MethodPatch || strings.HasSuffix(r.Path, "/partial")
	switch {
	case !isolates && !r.Parameters.Has(name, Rare, Optional):
		return nil
	case patches && slices.Contains([]string{"weight", "enabled", "metadata"}, name): // an absent value stays as it is
		return nil
	case name == "ephemeral" && strings.HasSuffix(r.Path, "/ns/service"):
		return []string{"false"}
	case name == "clusterName" && strings.HasSuffix(r.Path, "/instance/list"): // here it is a filter
		return []string{""}
	}
	return defaults[name]
}

// routesByName holds the routes by their Name.
var routesByName = sync.OnceValue(func() map[string]Route {
	all := map[string]Route{}
	for _, line := range slices.Backward(Routes) { // the first line of a route has all its parameters
		r := ParseRoutes(line)
		all[r.Name()] = r
	}
	return all
})

// Reword replaces the parameters of an HTTP request by others with the same meaning. It calls toss for each change that
// it could make: to leave out a parameter that has its default, to give the group apart from the name, and to write
// metadata as pairs. It never changes a slice of values in place.
func Reword(method, path string, parameters url.Values, toss func() bool) {
	r := routesByName()[method+" "+path]
	splits := r.Parameters.Has("serviceName", Required) && r.Parameters.Has("groupName", Optional)
	if group, name, grouped := strings.Cut(parameters.Get("serviceName"), "@@"); grouped && splits {
		if toss() {
			parameters.Set("groupName", group)
			parameters.Set("serviceName", name)
		} else if toss() {
			parameters.Del("groupName")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(parameters)) {
		if usual := defaultOf(r, name); usual != nil && slices.Equal(parameters[name], usual) && toss() {
			parameters.Del(name)
		}
	}
	if pairs := asPairs(parameters.Get("metadata")); pairs != "" && toss() {
		parameters.Set("metadata", pairs)
	}
}

// asPairs returns metadata in JSON as "a=b,c=d", or "" if that form cannot hold them.
func asPairs(text string) string {
	var metadata map[string]string
	if text == "" || json.Unmarshal([]byte(text), &metadata) != nil {
		return ""
	}
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(metadata)) {
		if !fitsPair(key) || !fitsPair(metadata[key]) {
			return ""
		}
		pairs = append(pairs, key+"="+metadata[key])
	}
	return strings.Join(pairs, ",")
}

// fitsPair reports whether a text can be one side of a pair. Nacos trims the parameter, and first tries to read it as
// JSON.
func fitsPair(text string) bool {
	return text != "" && !strings.HasPrefix(text, "null") && !strings.ContainsAny(text, `=,{"`) &&
		strings.TrimFunc(text, func(c rune) bool { return c <= ' ' }) == text
}

// defaultMembers are the members of gRPC requests that have their default, as encoding/json writes them after another.
var defaultMembers = []string{
	`,"weight":1`, `,"healthy":true`, `,"enabled":true`, `,"ephemeral":true`, `,"clusterName":"DEFAULT"`,
	`,"metadata":{}`, `,"cluster":""`, `,"clusters":""`, `,"healthyOnly":false`, `,"udpPort":0`,
}

// RewordJSON is like Reword for the body of a gRPC request, which must have no white space between its tokens. Metadata
// must not have the keys of such members.
func RewordJSON(body []byte, toss func() bool) []byte {
	for _, member := range defaultMembers {
		if bytes.Contains(body, []byte(member)) && toss() {
			body = bytes.ReplaceAll(body, []byte(member+","), []byte(","))
			body = bytes.ReplaceAll(body, []byte(member+"}"), []byte("}"))
		}
	}
	return body
}
