package api

import (
	"slices"
	"strconv"
	"strings"
)

// This file parses the tables of routes in package api.

// Route is a parsed element of api.Routes, api.Nacos2Routes or api.GlobalRoutes.
type Route struct {
	// Weight, from 1 to 9, says how often to draw the route. Path lacks the prefix /nacos.
	Weight       int
	Method, Path string
	Parameters   Parameters
}

// Parameters are those of a route, or the members of a JSON object.
type Parameters []Parameter

// Parameter is a name, with the mark that follows it in a table.
type Parameter struct {
	Name string
	Mark Mark
}

// Mark says how often a request has a parameter.
type Mark string

// The marks of parameters.
const (
	Rare     Mark = ""
	Optional Mark = "?" // sometimes
	Required Mark = "!" // nearly always
	Grouped  Mark = "@" // like Required, for a service's name that must include its group
	Fixed    Mark = "=" // always, with the first usual value; otherwise the answer would depend on other sequences
)

// ParseParameters parses a list such as "ip! port! clusterName?".
func ParseParameters(text string) (list Parameters) {
	for marked := range strings.FieldsSeq(text) {
		name := strings.TrimRight(marked, string(Optional+Required+Grouped+Fixed))
		list = append(list, Parameter{name, Mark(marked[len(name):])})
	}
	return list
}

// Has reports whether there is a parameter with this name and one of these marks.
func (list Parameters) Has(name string, marks ...Mark) bool {
	return slices.ContainsFunc(list, func(p Parameter) bool { return p.Name == name && slices.Contains(marks, p.Mark) })
}

// ParseRoutes parses a line such as "3 GET /v1/ns/service serviceName! groupName?". It returns the zero route for a
// line that does not begin with a weight, a method and a path.
func ParseRoutes(line string) Route {
	fields := strings.Fields(line)
	if len(fields) < 3 {
		return Route{}
	}
	weight, err := strconv.Atoi(fields[0])
	if err != nil || weight < 1 || weight > 9 {
		return Route{}
	}
	return Route{weight, fields[1], fields[2], ParseParameters(strings.Join(fields[3:], " "))}
}

// Weighted parses a table, and repeats each route by its weight. So it leaves out malformed lines.
func Weighted(table []string) (routes []Route) {
	for _, line := range table {
		r := ParseRoutes(line)
		routes = append(routes, slices.Repeat([]Route{r}, r.Weight)...)
	}
	return routes
}

// Name returns the method and the whole path, such as "GET /nacos/v1/ns/instance".
func (r Route) Name() string { return r.Method + " /nacos" + r.Path }
