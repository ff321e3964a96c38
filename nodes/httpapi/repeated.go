package httpapi

import (
	"cmp"
	"slices"
	"strings"

	"muster/nodes/membership"
)

// A parameter may be repeated. Version 1 puts its values into a HashSet and takes the first. Spring joins strings with
// commas, and takes the first value for other types.

// inSets deduplicates and orders each parameter's values as a Java HashSet does.
func (r *request) inSets() {
	for name, values := range r.values {
		if len(values) > 1 {
			r.values[name] = inHashSet(values)
		}
	}
}

// minBuckets is the initial capacity of a java.util.HashMap. It doubles above a load of 3/4.
const minBuckets = 16

// inHashSet returns the distinct texts in the iteration order of a java.util.HashSet.
func inHashSet(texts []string) []string {
	set := []string{}
	in := make(map[string]bool, len(texts)) // a linear search would be quadratic in the request's size
	for _, text := range texts {
		if !in[text] {
			in[text] = true
			set = append(set, text)
		}
	}
	buckets := uint32(minBuckets)
	for int(buckets)*3/4 < len(set) {
		buckets *= 2
	}
	bucket := func(text string) uint32 {
		hash := uint32(membership.JavaHash(text))
		return (hash ^ hash>>16) & (buckets - 1)
	}
	slices.SortStableFunc(set, func(a, b string) int { return cmp.Compare(bucket(a), bucket(b)) })
	return set
}

// joined returns a parameter's values as Spring binds them to a string.
func (r *request) joined(name string) string { return strings.Join(r.values[name], ",") }

// convertible type-checks a parameter that may be repeated. If the first value converts, it drops the others. source is
// the Java type for Spring's error message.
func (r *request) convertible(name string, t javaType) (value, source string, err error) {
	const one, several = "java.lang.String", "java.lang.String[]"
	values := r.values[name]
	switch {
	case len(values) < 2:
		return r.raw(name), one, t.accepts(r.raw(name))
	case t == javaString || t == javaList:
		return r.joined(name), several, nil
	case t.accepts(values[0]) == nil:
		r.values[name] = values[:1]
		return values[0], one, nil
	}
	return r.joined(name), several, t.accepts(r.joined(name))
}
