package httpapi

import (
	"cmp"
	"net/http"
	"strconv"

	"muster/model"
	"muster/nodes/jackson"
)

// Either Nacos or Spring reads a parameter. They accept different values and word their errors differently.

// layer is the code that reads a parameter in Nacos.
type layer int

const (
	// byNacos values are trimmed, and empty ones are missing (WebUtils).
	byNacos layer = iota
	// bySpring values are converted one by one (@RequestParam).
	bySpring
	// byForm values are fields of a form, which bindForm has checked.
	byForm
)

// parameters reads a request's parameters. It keeps the first failure; later reads return defaults.
type parameters struct {
	*request
	by layer
	// failed is the layer's failure, refused the controller's. The layer's wins, because Spring binds all parameters
	// first.
	failed, refused *failure
}

// parameters returns the default reader: byNacos in version 1 of the naming API, else bySpring.
func (r *request) parameters() *parameters {
	if r.dialect == v1 || r.dialect == nacos1 {
		return &parameters{request: r}
	}
	return r.bound()
}

// bound returns a reader that is bySpring in every version.
func (r *request) bound() *parameters {
	r.binds = true
	return &parameters{request: r, by: bySpring}
}

// form returns a reader for a form with the given non-string and required fields. Version 1 has no forms and gets the
// default reader.
func (r *request) form(name string, typed map[string]javaType, needed ...formField) *parameters {
	if r.dialect != v2 {
		return r.parameters()
	}
	p := &parameters{request: r, by: byForm}
	if p.failed = r.bindForm(name, typed); p.failed == nil {
		p.failed = r.requireFields(needed...)
	}
	return p
}

// failure returns the failure to answer with, or nil.
func (p *parameters) failure() *failure {
	return cmp.Or(p.failed, p.refused)
}

// refuse records a controller's failure, unless there is an earlier one.
func (p *parameters) refuse(problem *failure) {
	switch {
	case problem == nil || p.failure() != nil:
	case p.by == byNacos:
		p.failed = problem
	default:
		p.refused = problem
	}
}

// need returns a required parameter.
func (p *parameters) need(name string, t javaType) string {
	switch {
	case p.failed != nil:
	case p.by == byForm:
		return p.raw(name)
	case p.by == byNacos:
		value, failed := p.required(name)
		p.failed = failed
		return value
	case !p.has(name):
		p.failed = p.absent(name, t, "not present")
	case t != javaString && !t.primitive() && jackson.Compact(p.raw(name)) == "":
		p.failed = p.absent(name, t, "present but converted to null")
	default:
		return p.convert(name, t)
	}
	return ""
}

// convert returns a parameter after checking its type.
func (p *parameters) convert(name string, t javaType) string {
	value, source, err := p.convertible(name, t)
	if t.primitive() && jackson.Blank(value) {
		err = t.reads(value)
	}
	if err != nil {
		p.failed = p.conversionFailure(source, t, err)
		return ""
	}
	return value
}

// may returns an optional parameter, or the default if it is absent or empty. A blank value gets the default too,
// unless Spring reads a string or a primitive.
func (p *parameters) may(name string, t javaType, otherwise string) string {
	switch {
	case p.failed != nil:
		return otherwise
	case p.by != bySpring:
		return p.optional(name, otherwise)
	case p.raw(name) == "", t != javaString && !t.primitive() && jackson.Blank(p.raw(name)):
		return otherwise
	}
	return p.convert(name, t)
}

// text returns a required string.
func (p *parameters) text(name string) string { return p.need(name, javaString) }

// texts returns required strings, read bySpring.
func (r *request) texts(names ...string) ([]string, *failure) {
	p, values := r.bound(), make([]string, len(names))
	for i, name := range names {
		values[i] = p.text(name)
	}
	return values, p.failed
}

// textOr returns an optional string.
func (p *parameters) textOr(name, otherwise string) string { return p.may(name, javaString, otherwise) }

// integer returns a required integer.
func (p *parameters) integer(name string) int { return p.number(p.need(name, javaInteger)) }

// integerOr returns an optional integer.
func (p *parameters) integerOr(name, otherwise string) int {
	return p.number(p.may(name, javaInteger, otherwise))
}

func (p *parameters) number(text string) int {
	if p.by != byNacos || p.failed != nil {
		return springIntOrZero(text)
	}
	n, err := jackson.ParseInt(text)
	if err != nil {
		p.failed = badRequest(err.Error())
	}
	return n
}

// double returns an optional floating-point number. Spring ignores white space in it.
func (p *parameters) double(name string, t javaType, otherwise string) float64 {
	text := p.may(name, t, otherwise)
	if p.by != byNacos {
		text = jackson.Compact(text)
	}
	n, err := jackson.ParseDouble(text)
	switch {
	case err == nil || p.failed != nil:
	case p.by == byNacos:
		p.failed = badRequest(err.Error())
	default:
		p.refuse(thrown(err.Error()))
	}
	return n
}

// page returns the required pageNo and pageSize.
func (p *parameters) page() (number, size int) {
	return springIntOrZero(p.need("pageNo", javaInt)), springIntOrZero(p.need("pageSize", javaInt))
}

// primitiveFlag returns an optional Java boolean: false if it is absent, and a failure if it is empty.
func (p *parameters) primitiveFlag(name string) bool {
	if !p.has(name) {
		return false
	}
	value, _ := springBool(p.need(name, javaBool))
	return value
}

// isTrue is like flagOr, but Nacos accepts only "true".
func (p *parameters) isTrue(name string, otherwise bool) bool {
	if p.by == byNacos {
		return equalsTrue(p.textOr(name, strconv.FormatBool(otherwise)))
	}
	return p.flagOr(name, otherwise)
}

// flagOr returns an optional boolean. Nacos and Spring accept different words.
func (p *parameters) flagOr(name string, otherwise bool) bool {
	text := p.may(name, javaBoolean, "")
	if p.by == byNacos && text != "" {
		return nacosBool(text)
	}
	if value, known := springBool(text); known {
		return value
	}
	return otherwise
}

// alias returns which of a parameter's two names to read. Only Nacos falls back to the older one.
func (p *parameters) alias(name, older string) string {
	if p.by == byNacos && jackson.Blank(p.raw(name)) {
		return older
	}
	return name
}

func (p *parameters) address() (ip string, port int) { return p.text("ip"), p.integer("port") }

// cluster returns the cluster's name.
func (p *parameters) cluster() string {
	return p.textOr(p.alias("clusterName", "cluster"), model.DefaultCluster)
}

// metadata parses the parameter metadata.
func (p *parameters) metadata() map[string]string {
	metadata, err := parseMetadata(p.optional("metadata", ""))
	if err != nil {
		p.refuse(p.invalid(err.Error()).as(codeMetadata))
	}
	return metadata
}

func missing(text string) *failure { return badRequest(text).as(codeMissing) }

// blank rejects a blank parameter.
func blank(name string) *failure {
	return badRequest("Param '" + name + "' is illegal, " + name + " is blank").as(codeInvalid)
}

// thrown returns the failure for an unexpected exception.
func thrown(text string) *failure {
	return &failure{status: http.StatusInternalServerError, text: text, form: formThrown}
}

// flag returns a boolean that was already type-checked, or the default.
func (r *request) flag(name string, otherwise bool) bool {
	if value, known := springBool(r.raw(name)); known {
		return value
	}
	return otherwise
}
