package run

import (
	"slices"
	"strings"
)

// Variation says which values --vary gave to a run's scenario. It is zero for any other run.
type Variation struct {
	// Study is the same for runs that differ in nothing but these values and their seeds.
	Study  string  `json:"study"`
	Values []Value `json:"values"`
}

// Value is the value of one field of a scenario, or of a server's setting, as --vary takes it.
type Value struct {
	Field string `json:"field"`
	Text  string `json:"value"`
}

// String returns "FIELD=VALUE".
func (v Value) String() string { return v.Field + "=" + v.Text }

// String returns the values, as in "cluster.nodes=5, load.timeout=3s", or "" if there are none.
func (v Variation) String() string {
	var all []string
	for _, value := range v.Values {
		all = append(all, value.String())
	}
	return strings.Join(all, ", ")
}

// Title returns a scenario's name, followed by the values in brackets if there are any.
func (v Variation) Title(name string) string {
	if len(v.Values) == 0 {
		return name
	}
	return name + " [" + v.String() + "]"
}

// Equal reports whether two runs have the same values in the same study.
func (v Variation) Equal(other Variation) bool {
	return v.Study == other.Study && slices.Equal(v.Values, other.Values)
}

// Sets reports whether one of the values is that of a field.
func (v Variation) Sets(field string) bool {
	return slices.ContainsFunc(v.Values, func(value Value) bool { return value.Field == field })
}
