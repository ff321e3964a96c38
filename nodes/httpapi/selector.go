package httpapi

import (
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"muster/nodes/jackson"
	"muster/nodes/registry"
)

var selectorTypes = []string{"label", "none"}

// selectorShown formats a selector. Nacos 2.x adds the source of its labels.
func (s *Server) selectorShown(selector registry.Selector) any {
	shown, context := map[string]any{"type": selector.Type}, "CMDB"
	switch {
	case selector.Type == "label":
		shown["labels"] = append([]string{}, selector.Labels...)
		if selector.Expression != nil {
			shown["expression"] = *selector.Expression
		}
	case !s.nacos1():
		shown["type"], context = "none", "NONE"
	}
	if !s.nacos1() {
		shown["contextType"] = context
	}
	return shown
}

// selectorText is the parsed parameter selector. A field is nil if it is absent or the JSON is not an object.
type selectorText struct{ kind, expression *string }

// readSelector parses a selector's JSON and converts fields of any type to strings (Jackson: JsonNode.asText).
func readSelector(text string) (selectorText, error) {
	var tree json.RawMessage
	if err := jackson.Unmarshal([]byte(text), &tree); err != nil {
		return selectorText{}, err
	}
	var members map[string]json.RawMessage
	_ = json.Unmarshal(tree, &members) // other JSON has no members
	field := func(name string) *string {
		raw, given := members[name]
		if !given {
			return nil
		}
		text := jackson.AsText(raw)
		return &text
	}
	return selectorText{field("type"), field("expression")}, nil
}

// selector reads the parameter selector of a service.
func (r *request) selector() (registry.Selector, *failure) {
	text := r.raw("selector")
	if r.dialect != nacos1 || jackson.Blank(text) {
		return parseSelector(text)
	}
	if _, failed := readSelectorNacos1(text); failed != nil {
		return registry.Selector{}, failed
	}
	selector, failed := parseSelector(text)
	if failed != nil {
		return selector, exception(strings.TrimPrefix(failed.text, "Selector parses failed: "))
	}
	return selector, nil
}

// readSelectorNacos1 also requires a known type, and an expression for the type label.
func readSelectorNacos1(text string) (selectorText, *failure) {
	given, err := readSelector(text)
	switch {
	case err != nil:
		return given, exception("errCode: 101, errMsg: Nacos deserialize failed.  ")
	case given.kind == nil:
		return given, exception("Param 'selector' is illegal, it has no type")
	case *given.kind == "unknown":
		return given, exception("not match any type of selector!")
	case !slices.Contains(selectorTypes, *given.kind):
		return given, badRequest("No enum constant com.alibaba.nacos.api.selector.SelectorType." + *given.kind)
	case *given.kind == "label" && given.expression == nil:
		return given, exception("Param 'selector' is illegal, it has no expression")
	}
	return given, nil
}

// parseSelector parses a selector. Without an expression it has no labels.
func parseSelector(text string) (registry.Selector, *failure) {
	none := registry.Selector{Type: "none"}
	if jackson.Blank(text) {
		return none, nil
	}
	if decoded, err := url.QueryUnescape(text); err == nil { // Nacos decodes it once more
		text = decoded
	}
	given, err := readSelector(text)
	switch {
	case err != nil:
		return none, badRequest("Param 'selector' is illegal, it should be JSON: " + err.Error()).
			as(codeSelector)
	case given.kind != nil && *given.kind == "none":
		return none, nil
	case given.kind == nil || *given.kind != "label":
		return none, badRequest("not match any type of selector!").as(codeSelector)
	}
	selector := registry.Selector{Type: "label", Expression: given.expression}
	if selector.Expression == nil || *selector.Expression == "" {
		return selector, nil
	}
	for _, condition := range strings.Split(*selector.Expression, "&") {
		left, right, _ := strings.Cut(strings.ReplaceAll(condition, " ", ""), "=")
		consumer, isConsumer := strings.CutPrefix(left, "CONSUMER.label.")
		provider, isProvider := strings.CutPrefix(right, "PROVIDER.label.")
		if !isConsumer || !isProvider || consumer != provider || consumer == "" {
			return none, exception("Selector parses failed: parse expression failed!")
		}
		selector.Labels = append(selector.Labels, consumer)
	}
	return selector, nil
}

// labelExpression matches the filter of a service list.
var labelExpression = regexp.MustCompile(`^\s*(INSTANCE|SERVICE)\.metadata\.([^\s=]+)\s*=\s*'([^']*)'\s*$`)

// labelled returns the filter in the parameter selector of a Nacos 1.x service list. It compares one metadata value of
// the service or its instances.
func (s *Server) labelled(r *request) (matches func(registry.ServiceInfo) bool, failed *failure) {
	text := r.raw("selector")
	if jackson.Blank(text) {
		return func(registry.ServiceInfo) bool { return true }, nil
	}
	given, failed := readSelectorNacos1(text)
	if failed != nil {
		return nil, failed
	}
	var parts []string
	if given.expression != nil {
		parts = labelExpression.FindStringSubmatch(*given.expression)
	}
	if *given.kind != "label" || parts == nil {
		return func(registry.ServiceInfo) bool { return true }, nil
	}
	return func(info registry.ServiceInfo) bool {
		if parts[1] == "SERVICE" {
			return metadataOf(info).Extend[parts[2]] == parts[3]
		}
		return slices.ContainsFunc(s.options.Registry.View(info.Service).Hosts,
			func(h *registry.Host) bool { return h.Metadata[parts[2]] == parts[3] })
	}, nil
}
