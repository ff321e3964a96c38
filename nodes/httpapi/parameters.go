package httpapi

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"muster/model"
	"muster/nodes/jackson"
)

// Parameters are read by Nacos itself or by Spring, which fail in different words and take different texts for numbers.

// javaType is the type of a parameter, by its name without its package.
type javaType string

const (
	javaString  javaType = "String"
	javaInteger javaType = "Integer"
	javaInt     javaType = "int"
	javaDouble  javaType = "Double"
	javaFloat   javaType = "Float"
	javaSingle  javaType = "float"
	javaBoolean javaType = "Boolean"
	javaBool    javaType = "boolean"
	javaList    javaType = "List"
)

// full is the name with its package.
func (t javaType) full() string {
	if t.primitive() {
		return string(t)
	}
	return "java.lang." + string(t)
}

// primitive reports whether nothing is no value of the type.
func (t javaType) primitive() bool { return t[0] >= 'a' }

// accepts returns Java's exception if a text does not convert to the type.
func (t javaType) accepts(text string) error {
	if jackson.Blank(text) {
		return nil
	}
	return t.reads(text)
}

// reads does so for a text that is not blank.
func (t javaType) reads(text string) error {
	var err error
	switch t {
	case javaInteger, javaInt:
		_, err = springInt(text)
	case javaDouble, javaFloat, javaSingle:
		_, err = jackson.ParseDouble(jackson.Compact(text))
	case javaBoolean, javaBool:
		if _, known := springBool(text); !known {
			return fmt.Errorf("java.lang.IllegalArgumentException: %w", errors.New("Invalid boolean value ["+text+"]"))
		}
	}
	if err != nil {
		return fmt.Errorf("java.lang.NumberFormatException: %w", err)
	}
	return nil
}

// springInt reads an int as Spring does: with blanks anywhere, and in hexadecimal behind 0x or #.
func springInt(text string) (int, error) {
	text = jackson.Compact(text)
	unsigned := strings.TrimPrefix(text, "-")
	for _, prefix := range []string{"0x", "0X", "#"} {
		if digits, hexadecimal := strings.CutPrefix(unsigned, prefix); hexadecimal {
			n, err := strconv.ParseInt(text[:len(text)-len(unsigned)]+digits, 16, 32)
			if err != nil {
				_, err = jackson.ParseInt(digits)
			}
			return int(n), err
		}
	}
	return jackson.ParseInt(text)
}

// springInt0 is that number; 0 if the text is none.
func springInt0(text string) int {
	n, err := springInt(text)
	if err != nil {
		return 0
	}
	return n
}

// springBool reads a boolean (Spring: StringToBooleanConverter); false if the text is none.
func springBool(text string) (value, known bool) {
	switch strings.ToLower(jackson.Trim(text)) {
	case "true", "on", "yes", "1":
		return true, true
	case "false", "off", "no", "0":
		return false, true
	}
	return false, false
}

// layer is who reads a parameter.
type layer int

const (
	// byNacos: trimmed, and missing where it is empty (WebUtils).
	byNacos layer = iota
	// bySpring: one by one (@RequestParam).
	bySpring
	// byForm: as the fields of a form, which bindForm has looked at.
	byForm
)

// parameters reads parameters. The first that is missing or of the wrong type is kept, and all later ones are blank.
type parameters struct {
	*request
	by layer
	// failed is what the layer refused, refused what the controller does: Spring has read all before that is asked.
	failed, refused *failure
}

// parameters reads them by Nacos in version 1, and by Spring from version 2 on.
func (r *request) parameters() *parameters {
	if r.dialect == v1 || r.dialect == nacos1 {
		return &parameters{request: r}
	}
	return r.bound()
}

// bound reads parameters by Spring in every version.
func (r *request) bound() *parameters {
	r.binds = true
	return &parameters{request: r, by: bySpring}
}

// form reads the fields of a form, some of which are no texts and some of which must be there; in version 1 there are
// no forms.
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

// failure is the first that was found.
func (p *parameters) failure() *failure {
	if p.failed != nil {
		return p.failed
	}
	return p.refused
}

// refuse keeps what is wrong with a parameter that the layer accepted.
func (p *parameters) refuse(problem *failure) {
	switch {
	case problem == nil || p.failure() != nil:
	case p.by == byNacos:
		p.failed = problem
	default:
		p.refused = problem
	}
}

// need reads a parameter that must be there.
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

// convert is a parameter that its type accepts.
func (p *parameters) convert(name string, t javaType) string {
	value, source, err := p.convertible(name, t)
	if t.primitive() && jackson.Blank(value) {
		err = t.reads(value)
	}
	if err != nil {
		p.failed = p.unlike(source, t, err)
		return ""
	}
	return value
}

// may reads a parameter; the default where it is absent or empty, to Nacos also where it is blank.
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

// text is a parameter that must be there.
func (p *parameters) text(name string) string { return p.need(name, javaString) }

// texts are parameters that Spring reads and that must be there.
func (r *request) texts(names ...string) ([]string, *failure) {
	p, values := r.bound(), make([]string, len(names))
	for i, name := range names {
		values[i] = p.text(name)
	}
	return values, p.failed
}

// textOr is a parameter, or the default.
func (p *parameters) textOr(name, otherwise string) string { return p.may(name, javaString, otherwise) }

// whole is a number that must be there.
func (p *parameters) whole(name string) int { return p.number(p.need(name, javaInteger)) }

// wholeOr is a number, or the default.
func (p *parameters) wholeOr(name, otherwise string) int {
	return p.number(p.may(name, javaInteger, otherwise))
}

func (p *parameters) number(text string) int {
	if p.by != byNacos || p.failed != nil {
		return springInt0(text)
	}
	n, err := jackson.ParseInt(text)
	if err != nil {
		p.failed = plain(http.StatusBadRequest, err.Error())
	}
	return n
}

// double is a number with a point, or the default. Spring takes blanks in it.
func (p *parameters) double(name string, t javaType, otherwise string) float64 {
	text := p.may(name, t, otherwise)
	if p.by != byNacos {
		text = jackson.Compact(text)
	}
	n, err := jackson.ParseDouble(text)
	switch {
	case err == nil || p.failed != nil:
	case p.by == byNacos:
		p.failed = plain(http.StatusBadRequest, err.Error())
	default:
		p.refuse(thrown(err.Error()))
	}
	return n
}

// page is a page of a list, which Spring reads.
func (p *parameters) page() (number, size int) {
	return springInt0(p.need("pageNo", javaInt)), springInt0(p.need("pageSize", javaInt))
}

// primitiveFlag returns an optional Java boolean: false if it is absent, and a failure if it is empty.
func (p *parameters) primitiveFlag(name string) bool {
	if !p.has(name) {
		return false
	}
	value, _ := springBool(p.need(name, javaBool))
	return value
}

// isTrue is a boolean, or the default, for which Nacos takes no word but true.
func (p *parameters) isTrue(name string, otherwise bool) bool {
	if p.by == byNacos {
		return equalsTrue(p.textOr(name, strconv.FormatBool(otherwise)))
	}
	return p.flagOr(name, otherwise)
}

// flagOr is a boolean, or the default. Nacos takes other words for one than Spring.
func (p *parameters) flagOr(name string, otherwise bool) bool {
	text := p.may(name, javaBoolean, "")
	if p.by == byNacos && text != "" {
		return word(text)
	}
	if value, known := springBool(text); known {
		return value
	}
	return otherwise
}

// called is the name that counts of two for one parameter. Only Nacos looks at the older, where the newer is blank.
func (p *parameters) called(name, older string) string {
	if p.by == byNacos && jackson.Blank(p.raw(name)) {
		return older
	}
	return name
}

// service is the service whose instances a request is about.
func (p *parameters) service() (service model.Service) {
	var failed *failure
	switch name := p.text("serviceName"); {
	case p.failed != nil:
	case p.by == byNacos:
		service, failed = p.grouped(name)
	default:
		service, failed = p.named(name)
	}
	p.refuse(failed)
	return service
}

// serviceOrBlank is like service, for the routes at which version 1 treats a blank name as that of an unknown service.
func (p *parameters) serviceOrBlank() model.Service {
	if p.dialect == v2 {
		return p.service()
	}
	return p.wholeService()
}

// namespace returns the namespace. Spring applies the default to an empty value only, so a blank one is a name.
func (p *parameters) namespace() string { return p.textOr("namespaceId", model.DefaultNamespace) }

// group returns the parameter groupName, by the same rule.
func (p *parameters) group() string { return p.textOr("groupName", model.DefaultGroup) }

// groupedService is a service whose name has its group in every version.
func (p *parameters) groupedService() model.Service {
	service, failed := p.grouped(p.text("serviceName"))
	p.refuse(failed)
	service.Namespace = p.namespace()
	return service
}

// serviceForm reads what is about a service and not about instances: the fields of a form (Nacos: ServiceForm), or one
// by one in version 1, and in version 2 to show and to delete it.
func (r *request) serviceForm() *parameters {
	if r.dialect == v2 && (r.v3() || r.Method == http.MethodPost || r.Method == http.MethodPut) {
		return r.form("serviceForm",
			map[string]javaType{"ephemeral": javaBoolean, "protectThreshold": javaFloat}, serviceNameField)
	}
	return r.bound()
}

// v3 reports whether the request is one of version 3.
func (r *request) v3() bool { return strings.HasPrefix(r.path, "/v3/") }

// wholeService returns the service of a request about services. From version 2 on its name is not split, even one like
// a@@b, which no instance can have.
func (p *parameters) wholeService() model.Service {
	service := model.Service{Name: p.text("serviceName"), Group: p.group()}
	if p.dialect != v2 {
		service = p.sought()
	}
	service.Namespace = p.namespace()
	return service
}

// checkBlank rejects a service with a blank name or group (Nacos: NamingUtils.getGroupedName).
func checkBlank(service model.Service) *failure {
	switch {
	case jackson.Blank(service.Name):
		return blank("serviceName")
	case jackson.Blank(service.Group):
		return blank("groupName")
	}
	return nil
}

// named returns the service that group and name give when they are joined and split again, as Nacos does
// (NamingUtils.getGroupedName, getServiceName). Anything behind a second @@ is lost. A name such as @@a leaves an empty
// one, which only reads and registrations reject.
func (p *parameters) named(name string) (model.Service, *failure) {
	service := model.Service{Namespace: p.namespace(), Group: p.group(), Name: name}
	if failed := checkBlank(service); failed != nil {
		return service, failed
	}
	parts := splitJava(service.GroupedName(), "@@")
	switch {
	case len(parts) > 1:
		service.Group, service.Name = parts[0], parts[1]
	case p.Method == http.MethodDelete && !strings.HasSuffix(p.path, "/batch"):
		service.Name = ""
	default:
		return service, thrown(outOfBounds(len(parts)))
	}
	if p.Method == http.MethodGet || p.Method == http.MethodPost {
		return service, checkBlank(service)
	}
	return service, nil
}

// address is an instance's.
func (p *parameters) address() (ip string, port int) { return p.text("ip"), p.whole("port") }

// cluster is an instance's, by either name in version 1.
func (p *parameters) cluster() string {
	return p.textOr(p.called("clusterName", "cluster"), model.DefaultCluster)
}

// metadata are an instance's or a service's.
func (p *parameters) metadata() map[string]string {
	metadata, err := parseMetadata(p.raw("metadata"))
	if err != nil {
		status := http.StatusBadRequest
		if p.dialect == nacos1 {
			status = http.StatusInternalServerError
		}
		p.refuse(plain(status, err.Error()))
	}
	return metadata
}

func missing(text string) *failure { return plain(http.StatusBadRequest, text).as(codeMissing) }

// blank rejects a blank parameter.
func blank(name string) *failure {
	return plain(http.StatusBadRequest, "Param '"+name+"' is illegal, "+name+" is blank").as(codeInvalid)
}

// thrown is an exception that no controller expected.
func thrown(text string) *failure {
	return &failure{status: http.StatusInternalServerError, text: text, form: formThrown}
}

// bindForm refuses a form some of whose fields do not convert, in the order in which they came (Spring: BindException).
func (r *request) bindForm(form string, fields map[string]javaType) *failure {
	var problems []string
	for _, name := range r.names {
		t, typed := fields[name]
		if !typed {
			continue
		}
		value, source, err := r.convertible(name, t)
		if err == nil {
			continue
		}
		codes := strings.Join([]string{"typeMismatch." + form + "." + name, "typeMismatch." + name,
			"typeMismatch." + t.full(), "typeMismatch"}, ",")
		problems = append(problems,
			fmt.Sprintf("Field error in object '%[1]s' on field '%[2]s': rejected value [%[3]s]; codes [%[4]s]; "+
				"arguments [org.springframework.context.support.DefaultMessageSourceResolvable: codes [%[1]s.%[2]s,%[2]s]; arguments []; "+
				"default message [%[2]s]]; default message [Failed to convert property value of type '%[7]s' to required type "+
				"'%[5]s' for property '%[2]s'; nested exception is %[6]v]", form, name, value,
				codes, t.full(), err, source))
	}
	if len(problems) == 0 {
		return nil
	}
	head := fmt.Sprintf("org.springframework.validation.BeanPropertyBindingResult: %d errors\n", len(problems))
	return thrown(head + strings.Join(problems, "\n")).bySpring()
}

// requireFields refuses a form that lacks one of its fields, in this order. Blank is as good as absent.
func (r *request) requireFields(fields ...formField) *failure {
	absent := slices.IndexFunc(fields, func(f formField) bool { return jackson.Blank(r.raw(f.name)) })
	if absent < 0 {
		return nil
	}
	return missing(fmt.Sprintf("Required parameter '%s' type %s is not present",
		fields[absent].name, fields[absent].kind))
}

// formField is a field that a form must have.
type formField struct {
	name string
	kind javaType
}

// flag is a boolean of a form that was bound, or the default.
func (r *request) flag(name string, otherwise bool) bool {
	if value, known := springBool(r.raw(name)); known {
		return value
	}
	return otherwise
}
