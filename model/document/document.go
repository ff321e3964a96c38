// Package document reads the structured files that people write, such as scenarios and accounts, into Go values.
//
// A file is YAML, or JSON with optional comments and trailing commas, in any encoding of package text. Errors name the
// line, the column and the path of the value, such as plan[0].fault.kind.
//
//	d, err := document.ReadFile(path)
//	…
//	if err := d.Decode(&settings); err != nil { … }
//	if settings.Port == 0 {
//		d.Errorf("port", "must be 1 to 65535")
//	}
//	return d.Err()
package document

import (
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"muster/model/text"
)

// The limits of a document. They apply with YAML's aliases expanded.
const (
	// MaxSize is the largest size in bytes.
	MaxSize = 8 << 20
	// MaxValues limits the number of objects, lists, strings and numbers.
	MaxValues = 250_000
	// MaxDepth limits the nesting of objects and lists.
	MaxDepth = 64
)

const (
	// maxErrors is the number of errors that are reported in full.
	maxErrors = 20
	// maxMessage limits an error's length in characters, since it may quote a value.
	maxMessage = 1000
)

// ErrEmpty is the error for a document that has only white space and comments.
var ErrEmpty = errors.New("the file is empty")

// Extensions returns the extensions of documents, each with its dot.
func Extensions() []string { return []string{".json", ".jsonc", ".yaml", ".yml"} }

// HasExtension reports whether a path ends in one of Extensions, in any letter case.
func HasExtension(path string) bool {
	return slices.Contains(Extensions(), strings.ToLower(filepath.Ext(path)))
}

// Document is a parsed file, and the errors found in it so far.
type Document struct {
	// Secret keeps values out of the errors of Decode.
	Secret bool
	// Hint, if set, is asked about each unknown key of the object at a path. A hint that is not empty replaces that of
	// Decode. If meant is not empty, the value is also checked as if it had that key.
	Hint func(path, key string, object Node) (hint, meant string)

	root *value
	// into is the type that is being decoded.
	into reflect.Type
	// at holds the positions of the decoded values by path.
	at map[string]position
	// set holds the paths of the decoded fields that are not null.
	set    map[string]bool
	fields map[reflect.Type][]field
	wrong  []error
	unsaid int // errors beyond maxErrors
	// wrongPaths holds the path of each error. The first refused of them are those of Decode.
	wrongPaths []string
	refused    int
	// edited is set once Set has changed the document.
	edited bool
}

// position is a line and a column in characters, both from 1.
type position struct{ line, column int }

func (p position) errorf(format string, arguments ...any) error {
	return fmt.Errorf("line %d, column %d: %w", p.line, p.column, fmt.Errorf(format, arguments...))
}

// kind is the type of a value.
type kind int

const (
	kindNull kind = iota
	kindBool
	kindNumber
	kindString
	kindList
	kindObject
)

// value is a part of a document, in either syntax.
type value struct {
	position
	kind kind
	// text is the content of a string, or another scalar as it was written.
	text string
	// plain marks a YAML scalar without quotes, which is also a string: `name: 404`.
	plain bool
	// block marks a YAML scalar that follows |, and so keeps its lines.
	block    bool
	elements []*value
	members  []member
}

// member is a key of an object, with its position and its value.
type member struct {
	position
	key   string
	value *value
	// mistake is set for an unknown key. If key differs from the written one, it is what the author has meant.
	mistake *mistake
}

// ReadFile reads and parses a file. Its errors name the file; the errors of the Document do not.
func ReadFile(path string) (*Document, error) {
	content, err := text.ReadAtMost(path, MaxSize)
	if err != nil {
		return nil, err
	}
	d, err := Parse(path, content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return d, nil
}

// Parse parses UTF-8. The extension of name selects the syntax. If it is not one of Extensions, content that starts
// with {, [ or a comment of JSON is JSON, and any other is YAML.
func Parse(name string, content []byte) (*Document, error) {
	if len(content) > MaxSize {
		return nil, fmt.Errorf("the text has %d bytes; the limit is %d MiB", len(content), MaxSize>>20)
	}
	written := string(content)
	parse := parseYAML
	switch strings.ToLower(filepath.Ext(name)) {
	case ".json", ".jsonc":
		parse = parseJSON
	case ".yaml", ".yml":
	default:
		if start := strings.TrimSpace(written); start != "" && strings.ContainsRune("{[/", rune(start[0])) {
			parse = parseJSON
		}
	}
	root, err := parse(written)
	if err != nil {
		return nil, err
	}
	return &Document{
		root: root, at: map[string]position{"": root.position}, set: map[string]bool{},
		fields: map[reflect.Type][]field{},
	}, nil
}

// IsList reports whether the document is a list. Several YAML documents in one file count as a list.
func (d *Document) IsList() bool { return d.root.kind == kindList }

// Mentions reports whether the document is an object with one of some keys, in any letter case. It needs no Decode.
func (d *Document) Mentions(keys ...string) bool {
	wanted := func(m member) bool { return slices.Contains(keys, strings.ToLower(m.key)) }
	return slices.ContainsFunc(d.root.members, wanted)
}

// Has reports whether the decoded document sets the struct field at a path, even to zero, but not to null. Paths are
// those of [Document.Errorf].
func (d *Document) Has(path string) bool { return d.set[path] }

// Refused reports whether Decode has refused the value at a path, a part of it, or a value that contains it. What was
// decoded there says nothing about the file. After too many errors, that holds for every path.
func (d *Document) Refused(path string) bool {
	return d.refused == maxErrors || slices.ContainsFunc(d.wrongPaths[:d.refused], func(wrong string) bool {
		return encloses(wrong, path) || encloses(path, wrong)
	})
}

// encloses reports whether the value at one path is, or contains, that at another.
func encloses(outer, inner string) bool {
	rest, found := strings.CutPrefix(inner, outer)
	return found && (outer == "" || rest == "" || rest[0] == '.' || rest[0] == '[')
}

// Errorf records an error about the decoded value at a path, such as "users[2].name". Paths of durations omit _ns. An
// absent value gets the position of the nearest enclosing one.
func (d *Document) Errorf(path, format string, arguments ...any) {
	if len(d.wrong) == maxErrors {
		d.unsaid++
		return
	}
	known := path
	for _, there := d.at[known]; !there; _, there = d.at[known] {
		known = known[:max(0, strings.LastIndexAny(known, ".["))]
	}
	err := fmt.Errorf(format, arguments...)
	if message := err.Error(); utf8.RuneCountInString(message) > maxMessage {
		runes := []rune(message)
		err = errors.New(string(runes[:maxMessage/2]) + " … " + string(runes[len(runes)-maxMessage/2:]))
	}
	if path != "" {
		err = fmt.Errorf("%s: %w", shortened(path, 200), err)
	}
	if !d.edited {
		err = d.at[known].errorf("%w", err)
	}
	d.wrong = append(d.wrong, err)
	d.wrongPaths = append(d.wrongPaths, path)
}

// Err returns the recorded errors, one on each line, or nil.
func (d *Document) Err() error {
	if d.unsaid > 0 {
		return errors.Join(append(slices.Clip(d.wrong), fmt.Errorf("and %d more errors", d.unsaid))...)
	}
	return errors.Join(d.wrong...)
}

// shortened returns at most the first line of a text, cut after a number of characters.
func shortened(text string, characters int) string {
	for at, r := range text {
		if characters--; characters < 0 || r == '\n' {
			return text[:at] + " …"
		}
	}
	return text
}

func tooDeep(at position) error {
	return at.errorf("lists and objects are nested too deeply; the limit is %d levels", MaxDepth)
}

func tooMany(at position) error {
	return at.errorf("the file has too many values; the limit is %d", MaxValues)
}

// cursor converts ascending byte offsets to positions.
type cursor struct {
	text   string
	offset int
	// lines and columns count from 0.
	lines, columns int
}

func (c *cursor) at(offset int) position {
	for _, r := range c.text[c.offset:offset] {
		c.columns++
		if r == '\n' {
			c.lines, c.columns = c.lines+1, 0
		}
	}
	c.offset = offset
	return position{c.lines + 1, c.columns + 1}
}

// fenceHint explains a mistake of pasting from Markdown.
const fenceHint = "``` is a Markdown code fence; remove these lines"
