package document

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sort"
	"strings"

	"go.yaml.in/yaml/v3"
)

// parseYAML parses YAML, and expands its aliases and merge keys. Several documents become a list.
func parseYAML(text string) (*value, error) {
	if err := measureYAML(text); err != nil {
		return nil, err
	}
	documents, err := yamlDocuments(text)
	if err != nil {
		return nil, yamlSyntaxError(text, err)
	}
	all := &value{position: position{1, 1}, kind: kindList}
	var e expansion
	for _, document := range documents {
		v, err := e.convert(document, 1)
		if err != nil {
			return nil, err
		}
		if v.kind != kindNull {
			all.elements = append(all.elements, v)
		}
	}
	switch len(all.elements) {
	case 0:
		return nil, ErrEmpty
	case 1:
		return all.elements[0], nil
	}
	return all, nil
}

// measureYAML refuses a text with too many separators of values, which would take seconds to parse.
func measureYAML(text string) error {
	marks := 0
	for i := range len(text) {
		if c := text[i]; c == ',' || c == '\n' || c == '[' || c == '{' || strings.HasPrefix(text[i:], "- ") {
			if marks++; marks > MaxValues {
				return tooMany((&cursor{text: text}).at(i))
			}
		}
	}
	return nil
}

// yamlDocuments returns the top-level value of each document.
func yamlDocuments(text string) ([]*yaml.Node, error) {
	var documents []*yaml.Node
	for decoder := yaml.NewDecoder(strings.NewReader(text)); ; {
		var document yaml.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			return documents, nil
		} else if err != nil {
			return nil, err
		}
		documents = append(documents, document.Content...)
	}
}

// expansion counts what has been converted. A few aliases can stand for billions of values.
type expansion struct{ values, bytes int }

// yamlKinds maps the supported tags of scalars to kinds.
var yamlKinds = map[string]kind{
	"!!null": kindNull, "!!bool": kindBool, "!!int": kindNumber, "!!float": kindNumber, "!!str": kindString,
	"!!timestamp": kindString, "!!merge": kindString,
}

func (e *expansion) convert(node *yaml.Node, depth int) (*value, error) {
	v := &value{position: position{node.Line, node.Column}}
	if node.Kind == yaml.AliasNode {
		node = node.Alias
	}
	e.values, e.bytes = e.values+1, e.bytes+len(node.Value)
	scalar, supported := yamlKinds[node.ShortTag()]
	switch {
	case e.values > MaxValues:
		return nil, tooMany(v.position)
	case e.bytes > MaxSize:
		return nil, v.errorf("the aliases expand to too much text; the limit is %d MiB", MaxSize>>20)
	case node.Kind == yaml.ScalarNode && supported:
		v.kind, v.text, v.plain = scalar, node.Value, node.Style == 0
		v.block = node.Style == yaml.LiteralStyle
	case depth > MaxDepth: // also an alias inside its own anchor
		return nil, tooDeep(v.position)
	case node.Kind == yaml.SequenceNode && node.ShortTag() == "!!seq":
		v.kind = kindList
		for _, child := range node.Content {
			element, err := e.convert(child, depth+1)
			if err != nil {
				return nil, err
			}
			v.elements = append(v.elements, element)
		}
	case node.Kind == yaml.MappingNode && node.ShortTag() == "!!map":
		v.kind = kindObject
		return v, e.convertMembers(node, v, depth)
	default:
		return nil, v.errorf("YAML tags are not supported; remove the tag, or put text that starts with ! in quotes")
	}
	return v, nil
}

// convertMembers fills an object. Its own keys override merged keys, and an earlier merge overrides a later one.
func (e *expansion) convertMembers(node *yaml.Node, object *value, depth int) error {
	var merged []member
	has := map[string]bool{}
	for pair := range slices.Chunk(node.Content, 2) {
		key, at := pair[0], position{pair[0].Line, pair[0].Column}
		if key.Kind == yaml.AliasNode {
			key = key.Alias
		}
		if key.Kind != yaml.ScalarNode {
			return at.errorf("a key must be text; put a value that starts with { or [ in quotes")
		}
		e.bytes += len(key.Value)
		v, err := e.convert(pair[1], depth+1)
		if err != nil {
			return err
		}
		if key.ShortTag() != "!!merge" {
			object.members = append(object.members, member{position: at, key: key.Value, value: v})
			has[key.Value] = true
			continue
		}
		sources := []*value{v}
		if v.kind == kindList {
			sources = v.elements
		}
		for _, source := range sources {
			if source.kind != kindObject {
				return source.errorf("<< must be followed by the alias of an object, or by a list of them")
			}
			merged = append(merged, source.members...)
		}
	}
	for _, m := range merged {
		if !has[m.key] {
			object.members, has[m.key] = append(object.members, m), true
		}
	}
	return nil
}

// maxSearched is the size up to which the exact line of a syntax error is searched for.
const maxSearched = 128 << 10

// yamlSyntaxError adds the line to an error of the parser, and hints for common mistakes.
func yamlSyntaxError(text string, err error) error {
	what, line := strings.TrimPrefix(err.Error(), "yaml: "), 1
	if _, scanErr := fmt.Sscanf(what, "line %d:", &line); scanErr == nil {
		_, what, _ = strings.Cut(what, ": ")
	}
	lines := strings.SplitAfter(text, "\n")
	if len(text) <= maxSearched {
		// The parser names the start of the enclosing block, or no line. The mistake is in the first line that provokes
		// the same error. The added line keeps the error's own number stable, since the parser skips a position of 0.
		errorAfter := func(count int) string {
			_, err := yamlDocuments("\n" + strings.Join(lines[:count], ""))
			return fmt.Sprint(err)
		}
		whole := errorAfter(len(lines))
		line = 1 + sort.Search(len(lines)-1, func(i int) bool { return errorAfter(i+1) == whole })
	}
	written := lines[min(line, len(lines))-1]
	content := strings.TrimLeft(written, " \t")
	switch indent := written[:len(written)-len(content)]; {
	case strings.Contains(what, "exceeded max depth"):
		return tooDeep(position{line, 1})
	case strings.HasPrefix(content, "```"):
		what = fenceHint
	case strings.Contains(indent, "\t"):
		what = "YAML does not allow tabs in indentation; use spaces"
	case strings.HasPrefix(content, "\u00a0"):
		what = "the line is indented with no-break spaces (U+00A0); use ordinary ones"
	case strings.Contains(strings.Join(lines[max(line-2, 0):min(line, len(lines))], ""), ":\u00a0"):
		what = "a colon here or in the line above is followed by a no-break space (U+00A0); use an ordinary one"
	case strings.HasPrefix(content, "//"):
		what = "// does not start a comment in YAML; use #"
	case strings.HasPrefix(what, "unknown anchor"):
		what = "the alias has no anchor; define it earlier with &, or put text that starts with * in quotes"
	case strings.HasPrefix(what, "mapping values are not allowed"):
		what += `; check the indentation, and put text that contains ": " in quotes`
	case strings.Contains(what, "expected ':'") || strings.Contains(what, "'-' indicator") ||
		strings.HasPrefix(what, "did not find expected key"):
		what = misindented(what, lines[:min(line, len(lines))-1], len(indent), content)
	}
	return fmt.Errorf("line %d: %s", line, what)
}

// misindented explains the parser's error for a line that does not fit below the lines above it.
func misindented(what string, above []string, indent int, content string) string {
	switch {
	case followsEntry(above, indent, content):
		return `this line follows an entry of a list; if it starts the next one, put "- " before it, exactly below ` +
			`the previous "-"`
	case strings.HasPrefix(content, "- "):
		return `this line starts an entry of a list; each entry needs its "- ", with the same indentation`
	}
	return what + "; check the indentation and the quotes"
}

// followsEntry reports whether a line stands where the next entry of a list would, without its "- ". above holds the
// earlier lines.
func followsEntry(above []string, indent int, content string) bool {
	for _, line := range slices.Backward(above) {
		rest := strings.TrimLeft(line, " ")
		if depth := len(line) - len(rest); strings.TrimSpace(rest) != "" && rest[0] != '#' && depth <= indent {
			closed := strings.HasPrefix(rest, "- {") && strings.HasSuffix(strings.TrimSpace(rest), "}")
			return strings.HasPrefix(rest, "- ") && !strings.HasPrefix(content, "- ") &&
				(depth == indent && (depth > 0 || strings.HasPrefix(content, "{")) || depth < indent && closed)
		}
	}
	return false
}
