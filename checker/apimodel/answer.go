package apimodel

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
)

// answer is what a node must answer.
type answer struct {
	// unknown is why the model cannot say, or empty if it can.
	unknown string
	// refusal is why the request must fail, or empty if it must succeed.
	refusal string
	// content is nil if the body does not matter.
	content fields
}

var (
	success = answer{}
	// unspecified is for what depends on the server's version, or on health and timers that the model does not follow.
	unspecified = answer{unknown: "several answers or effects would be right"}
)

func (a answer) succeeds() bool { return a.unknown == "" && a.refusal == "" }

func refused(why string) answer        { return answer{refusal: why} }
func containing(content fields) answer { return answer{content: content} }

// enveloped returns an answer with the envelope that the request's version puts around it.
func (r request) enveloped(content any) answer {
	if bare, is := content.(fields); is && (r.api == version1 || r.api == overGRPC) {
		return containing(bare)
	}
	return containing(fields{"data": content})
}

// A pattern for JSON is one of these types, metadata, a scalar, or nil for any value.
type (
	// fields matches an object that has at least these members.
	fields map[string]any
	// set matches an array in any order. Equal elements may be listed once.
	set []any
	// page matches an array of a size, with some of the given elements.
	page struct {
		size int
		of   []any
	}
)

// compare returns what is wrong with the answer to a request, or "".
func (a answer) compare(r request) string {
	succeeded := r.Status == http.StatusOK
	switch {
	case r.Status == 0:
		return "it got no answer"
	case succeeded && a.refusal != "":
		return "it succeeded, although " + a.refusal
	case !succeeded && a.refusal == "":
		return fmt.Sprintf("it is valid, but failed with status %d", r.Status)
	case a.content == nil:
		return ""
	}
	var got any
	if err := json.Unmarshal([]byte(r.Answer), &got); err != nil {
		return "the answer is not JSON: " + err.Error()
	}
	return mismatch("answer", a.content, got)
}

// mismatch describes the first difference between a pattern and the decoded JSON at a path, or returns "".
func mismatch(path string, pattern, got any) string {
	object, _ := got.(map[string]any)
	array, isArray := got.([]any)
	switch want := pattern.(type) {
	case nil:
		return ""
	case fields:
		for _, name := range slices.Sorted(maps.Keys(want)) {
			if problem := mismatch(path+"."+name, want[name], object[name]); problem != "" {
				return problem
			}
		}
		return ""
	case set:
		if !isArray {
			return fmt.Sprintf("%s is %s, but must be an array", path, encode(got))
		}
		return want.mismatch(path, array)
	case page:
		if len(array) != want.size {
			return fmt.Sprintf("the length of %s is %d, but must be %d", path, len(array), want.size)
		}
		return surplus(path, want.of, array)
	case map[string]string:
		if maps.EqualFunc(want, object, func(a string, b any) bool { return a == b }) {
			return ""
		}
		pattern = merged(want, nil)
	default:
		if want == got {
			return ""
		}
	}
	return fmt.Sprintf("%s is %s, but must be %s", path, encode(got), encode(pattern))
}

func (s set) mismatch(path string, array []any) string {
	if problem := surplus(path, s, array); problem != "" {
		return problem
	}
	for _, want := range s {
		if !slices.ContainsFunc(array, func(got any) bool { return mismatch("", want, got) == "" }) {
			return fmt.Sprintf("%s lacks %s", path, nameOf(want))
		}
	}
	if len(array) > len(s) {
		return path + " has an element twice"
	}
	return ""
}

// surplus describes the first element of an array that matches none of some patterns, or returns "".
func surplus(path string, patterns, array []any) string {
	for _, got := range array {
		if slices.ContainsFunc(patterns, func(want any) bool { return mismatch("", want, got) == "" }) {
			continue
		}
		name := nameOf(got)
		if at := slices.IndexFunc(patterns, func(want any) bool { return nameOf(want) == name }); at >= 0 {
			return mismatch(path+"["+name+"]", patterns[at], got)
		}
		return fmt.Sprintf("%s must not have %s", path, name)
	}
	return ""
}

// nameOf identifies an instance, a cluster or a service in an array or its pattern.
func nameOf(element any) string {
	object, _ := element.(map[string]any)
	if pattern, is := element.(fields); is {
		object = pattern
	}
	switch {
	case object["ip"] != nil:
		return fmt.Sprintf("%v:%v#%v", object["ip"], object["port"], object["clusterName"])
	case object["name"] != nil:
		return encode(object["name"])
	}
	return encode(element)
}

func encode(value any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // it was decoded from JSON
	return strings.TrimSpace(text.String())
}
