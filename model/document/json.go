package document

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/tailscale/hujson"
)

// parseJSON parses JSON with comments and trailing commas.
func parseJSON(text string) (*value, error) {
	if err := measureJSON(text); err != nil {
		return nil, err
	}
	parsed, err := hujson.Parse([]byte(text + "\n")) // a line comment must end in a newline
	if err != nil {
		return nil, jsonSyntaxError(text, err)
	}
	return fromJSON(&parsed, &cursor{text: text}), nil
}

// measureJSON enforces the limits before parsing, because the parser recurses without a limit of its own.
func measureJSON(text string) error {
	depth, values, empty := 0, 1, true
	skipTo := func(end string, from int) int {
		if length := strings.Index(text[from:], end); length >= 0 {
			return from + length + len(end) - 1
		}
		return len(text)
	}
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == ' ' || c == '\t' || c == '\n' || c == '\r':
			continue
		case strings.HasPrefix(text[i:], "//"):
			i = skipTo("\n", i)
			continue
		case strings.HasPrefix(text[i:], "/*") && strings.Contains(text[i+2:], "*/"):
			i = skipTo("*/", i+2)
			continue
		case strings.HasPrefix(text[i:], "/*"):
			return nil // the parser stops here
		case c == '"':
			for i++; i < len(text) && text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
		case c == '[' || c == '{':
			if depth, values = depth+1, values+1; depth > MaxDepth {
				return tooDeep((&cursor{text: text}).at(i))
			}
		case c == ']' || c == '}':
			depth--
		case c == ',':
			if values++; values > MaxValues {
				return tooMany((&cursor{text: text}).at(i))
			}
		}
		empty = false
	}
	if empty {
		return ErrEmpty
	}
	return nil
}

func fromJSON(from *hujson.Value, c *cursor) *value {
	v := &value{position: c.at(from.StartOffset)}
	switch parsed := from.Value.(type) {
	case *hujson.Object:
		v.kind = kindObject
		for i := range parsed.Members {
			m := &parsed.Members[i]
			at := c.at(m.Name.StartOffset)
			key := m.Name.Value.(hujson.Literal).String()
			v.members = append(v.members, member{position: at, key: key, value: fromJSON(&m.Value, c)})
		}
	case *hujson.Array:
		v.kind = kindList
		for i := range parsed.Elements {
			v.elements = append(v.elements, fromJSON(&parsed.Elements[i], c))
		}
	case hujson.Literal:
		v.text = string(parsed)
		switch parsed.Kind() {
		case '"':
			v.kind, v.text = kindString, parsed.String()
		case '0':
			v.kind = kindNumber
		case 't', 'f':
			v.kind = kindBool
		}
	}
	return v
}

// quotes are the characters that word processors and chats substitute for JSON's quotes.
const quotes = "“”„‟«»‘’‚'`´"

// jsonSyntaxError rewords an error of hujson, with hints for common mistakes. It quotes no value.
func jsonSyntaxError(text string, err error) error {
	var line, column int
	if _, scanErr := fmt.Sscanf(shortened(err.Error(), 100), "hujson: line %d, column %d:", &line,
		&column); scanErr != nil {
		return err
	}
	_, what, _ := strings.Cut(err.Error(), ": line")
	_, what, _ = strings.Cut(what, ": ")
	at := column - 1
	for rest := text + "\n"; line > 1; line-- {
		end := strings.IndexByte(rest, '\n') + 1
		at, rest = at+end, rest[end:]
	}
	at = min(at, len(text))
	found, _ := utf8.DecodeRuneInString(text[at:])
	literal := strings.HasPrefix(what, "invalid literal")
	switch {
	case strings.HasPrefix(text[at:], "```"):
		what = fenceHint
	case strings.ContainsRune(quotes, found):
		what = fmt.Sprintf("%c is not a JSON quote; use \" (word processors and chat programs replace it)", found)
	case found == '#':
		what = "# does not start a comment in JSON; use //, or give a YAML file the extension .yaml"
	case found > unicode.MaxASCII && (unicode.IsSpace(found) || unicode.Is(unicode.Cf, found)):
		what = fmt.Sprintf("%U is an invisible character that JSON does not allow here; delete it", found)
	case strings.Contains(what, "after top-level value"):
		what = "unexpected text after the end of the JSON; put several values in an array"
	case literal && found == '"':
		what = `invalid string; close it on the same line, and write a backslash as \\`
	case literal:
		what = "invalid value; put keys and text in double quotes, or give a YAML file the extension .yaml"
	case !strings.ContainsRune(`{}[],:"`, found): // it may be part of a secret
		what = strings.Replace(what, " "+strconv.QuoteRune(found), "", 1)
	}
	return (&cursor{text: text}).at(at).errorf("%s",
		strings.Replace(what, "unexpected EOF", "the text ends too early", 1))
}
