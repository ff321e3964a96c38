// Package native parses the syntaxes that servers read themselves. Its errors quote nothing of the text, which may hold
// secrets.
package native

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/value"
	"muster/registries"
)

// Leaf is a setting. The key of a nested one is joined with dots, and the entries of a list with commas.
type Leaf struct {
	Key string
	value.Text
	// Quoted and Plain are those of a registries.Given.
	Quoted, Plain bool
}

// parser returns the settings of each document of a text, with lines that count from its start.
type parser func(text string, variables value.Lookup) ([][]Leaf, error)

// language is how a syntax is parsed and recognized: by a file's extension, or else by its first statement.
type language struct {
	parse      parser
	extensions []string
	start      *regexp.Regexp
}

var languages = map[registries.Syntax]language{
	registries.Properties:  {parseProperties, []string{".properties", ".cfg"}, regexp.MustCompile(`^[\w.-]+\s*=`)},
	registries.Environment: {parseEnvironment, []string{".env"}, regexp.MustCompile(`^(export\s+)?[A-Z]\w*=`)},
	registries.YAML:        {parseYAML, []string{".yaml", ".yml"}, regexp.MustCompile(`^(---|[\w.-]+:(\s|$))`)},
	registries.JSON:        {parseJSON, []string{".json"}, regexp.MustCompile(`^\{`)},
	registries.HCL:         {parse: parseHCL, extensions: []string{".hcl"}},
	registries.NATS:        {parse: parseNATS},
}

var firstStatement = regexp.MustCompile(`(?m)^[ \t]*([^\s#!/].*)`)

// HasExtension reports whether a file's name says that it has a syntax.
func HasExtension(name string, syntax registries.Syntax) bool {
	return slices.Contains(languages[syntax].extensions, strings.ToLower(path.Ext(name)))
}

// SyntaxOf returns which of some syntaxes a file has. The first is the usual one.
func SyntaxOf(name, content string, syntaxes ...registries.Syntax) registries.Syntax {
	for _, syntax := range syntaxes {
		if HasExtension(name, syntax) {
			return syntax
		}
	}
	first := strings.TrimSpace(firstStatement.FindString(content))
	for _, syntax := range syntaxes {
		if start := languages[syntax].start; start != nil && start.MatchString(first) {
			return syntax
		}
	}
	return syntaxes[0]
}

// bareMark matches a mark that stands for a whole value without quotes, which JSON and HCL do not allow.
var bareMark = regexp.MustCompile(`([:=]\s*)([` + value.Unset + value.Referenced + value.Computed + `]+)(\s*[,}\n])`)

// Parse returns the settings of each document of a text. variables are the server's, for the syntaxes that use them.
func Parse(syntax registries.Syntax, t value.Text, variables value.Lookup) ([][]Leaf, error) {
	text := value.Clean(t.Value) + "\n"
	documents, err := guarded(syntax, text, variables)
	if err != nil && bareMark.MatchString(text) {
		documents, err = guarded(syntax, bareMark.ReplaceAllString(text, `$1"$2"$3`), variables)
	}
	if mistake, is := errors.AsType[*syntaxError](err); is && mistake.line > 0 {
		last := strings.Count(strings.TrimRight(text, " \t\n"), "\n") + 1
		return nil, fmt.Errorf("line %d: %w", t.LineOf(min(mistake.line, last)), err)
	}
	hasDefaults := strings.Contains(t.Value, value.Defaulted)
	for _, leaves := range documents {
		for i := range leaves {
			leaf := &leaves[i]
			leaf.Line = t.LineOf(leaf.Line)
			if hasDefaults && strings.Contains(t.Value, leaf.Value+value.Defaulted) {
				leaf.Value += value.Defaulted
			}
		}
	}
	return documents, err
}

// guarded calls a parser, whose panic might quote the text.
func guarded(syntax registries.Syntax, text string, variables value.Lookup) (documents [][]Leaf, err error) {
	defer func() {
		if recover() != nil {
			err = &syntaxError{syntax: syntax}
		}
	}()
	return languages[syntax].parse(text, variables)
}

// syntaxError is a mistake at a line, which is 0 if it is not known.
type syntaxError struct {
	syntax registries.Syntax
	line   int
}

func (e *syntaxError) Error() string {
	return fmt.Sprintf("this is not valid %s syntax; check the quotes and brackets (muster does not show the text, "+
		"which may hold a secret)", e.syntax)
}

// maxKey limits the part of a key that the settings of a nested block repeat, in bytes.
const maxKey = 500

// below returns the key of a block's member.
func below(block, name string) string {
	if block == "" {
		return name
	}
	return block[:min(len(block), maxKey)] + "." + name
}

// list is the text of a list whose entries do not matter.
const list = "[…]"

func leafAt(line int, key, text string) Leaf {
	return Leaf{Key: key, Text: value.Text{Value: text, Line: line}}
}
