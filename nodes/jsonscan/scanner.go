package jsonscan

import (
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// maxDepth is the nesting limit of skipped values.
const maxDepth = 32

// Scanner reads one JSON text, value by value. After it gives up, values are zero and objects and lists are empty.
type Scanner struct {
	text   []byte
	at     int
	failed bool
}

// New returns a scanner. The text must not change while it is in use.
func New(text []byte) *Scanner { return &Scanner{text: text} }

// Ended reports whether the whole text was read without giving up.
func (s *Scanner) Ended() bool {
	s.skipSpace()
	return !s.failed && s.at == len(s.text)
}

func (s *Scanner) giveUp() { s.failed, s.at = true, len(s.text) }

// skipSpace skips white space and returns the next byte, or 0 at the end.
func (s *Scanner) skipSpace() byte {
	for ; s.at < len(s.text); s.at++ {
		switch c := s.text[s.at]; c {
		case ' ', '\t', '\r', '\n':
		default:
			return c
		}
	}
	return 0
}

// take consumes c if it is next after white space.
func (s *Scanner) take(c byte) bool {
	if s.skipSpace() != c {
		return false
	}
	s.at++
	return true
}

// expect consumes c or gives up.
func (s *Scanner) expect(c byte) {
	if !s.take(c) {
		s.giveUp()
	}
}

// more reports whether an object or list has another element. It consumes the comma or the closing byte.
func (s *Scanner) more(first bool, end byte) bool {
	if s.take(end) {
		return false
	}
	if !first {
		s.expect(',')
	}
	return !s.failed
}

// Object iterates over an object's fields that have one of up to 64 names, and skips the others. The loop body must
// read the value.
func (s *Scanner) Object(names []string) iter.Seq[string] {
	return func(yield func(string) bool) {
		s.expect('{')
		var seen uint64
		for first := true; s.more(first, '}'); first = false {
			name := s.raw()
			s.expect(':')
			which := slices.IndexFunc(names, func(known string) bool { return known == string(name) })
			if which < 0 {
				otherCase := func(known string) bool { // only non-ASCII letters fold to another length
					return len(name) >= len(known) && strings.EqualFold(known, string(name))
				}
				if slices.ContainsFunc(names, otherCase) {
					s.giveUp() // encoding/json would match it
				}
				s.skip(0)
				continue
			}
			if seen&(1<<which) != 0 {
				s.giveUp() // encoding/json merges or replaces duplicates
			}
			seen |= 1 << which
			if s.failed || !yield(names[which]) {
				return
			}
		}
	}
}

// List iterates over a list's indexes. The loop body must read the element.
func (s *Scanner) List() iter.Seq[int] {
	return func(yield func(int) bool) {
		s.expect('[')
		for i := 0; s.more(i == 0, ']'); i++ {
			if !yield(i) {
				return
			}
		}
	}
}

// Span calls read, and returns the text that it consumed. That is nil if the scanner gave up.
func (s *Scanner) Span(read func()) []byte {
	from := s.at
	if read(); s.failed {
		return nil
	}
	return s.text[from:s.at]
}

// SkipObject consumes the text of an object if it comes next, and reports whether it did. It does not check the text.
func (s *Scanner) SkipObject(text string) bool {
	rest := s.text[s.at:]
	if len(rest) < len(text) || string(rest[:len(text)]) != text {
		return false
	}
	s.at += len(text)
	return true
}

// Texts reads an object of strings.
func (s *Scanner) Texts() map[string]string {
	texts := map[string]string{}
	s.expect('{')
	for first := true; s.more(first, '}'); first = false {
		name := s.Text()
		s.expect(':')
		texts[name] = s.Text()
	}
	return texts
}

// Text reads a string.
func (s *Scanner) Text() string { return string(s.raw()) }

// plain is true for the ASCII bytes that stand for themselves in a string.
var plain = func() (plain [256]bool) {
	for c := ' '; c < utf8.RuneSelf; c++ {
		plain[c] = c != '"' && c != '\\'
	}
	return plain
}()

// raw reads a string. It copies only one that has escapes.
func (s *Scanner) raw() []byte {
	s.expect('"')
	var copied []byte
	text, from := s.text, s.at
	for i := from; ; {
		for i < len(text) && plain[text[i]] {
			i++
		}
		char, size := utf8.DecodeRune(text[i:])
		switch {
		case char == '"':
			if s.at = i + 1; copied == nil {
				return text[from:i]
			}
			return append(copied, text[from:i]...)
		case char == '\\':
			char, size = unescape(text[i+1:])
			copied, from = utf8.AppendRune(append(copied, text[from:i]...), char), i+size
		case char < ' ' || size == 1: // encoding/json replaces invalid UTF-8
			size = 0
		}
		if i += size; size == 0 {
			s.giveUp()
			return nil
		}
	}
}

// unescape decodes the escape whose backslash precedes text. Its size includes the backslash, and is 0 for an invalid
// escape or half of a surrogate pair.
func unescape(text []byte) (char rune, size int) {
	const letters, meanings = `"\/bfnrt`, "\"\\/\b\f\n\r\t"
	if len(text) == 0 {
		return 0, 0
	}
	if at := strings.IndexByte(letters, text[0]); at >= 0 {
		return rune(meanings[at]), len(`\n`)
	}
	if len(text) < len("u0000") || text[0] != 'u' {
		return 0, 0
	}
	code, err := strconv.ParseUint(string(text[1:len("u0000")]), 16, 16)
	if err != nil || utf16.IsSurrogate(rune(code)) {
		return 0, 0
	}
	return rune(code), len(`\u0000`)
}

// Int reads an integer.
func (s *Scanner) Int() int { return int(s.whole(strconv.IntSize)) }

// Int64 reads a 64-bit integer.
func (s *Scanner) Int64() int64 { return s.whole(64) }

func (s *Scanner) whole(bits int) int64 {
	number, err := strconv.ParseInt(string(s.number()), 10, bits)
	if err != nil {
		s.giveUp()
		return 0
	}
	return number
}

// Float reads a number.
func (s *Scanner) Float() float64 {
	number, err := strconv.ParseFloat(string(s.number()), 64)
	if err != nil {
		s.giveUp()
		return 0
	}
	return number
}

// number returns the bytes of a valid JSON number.
func (s *Scanner) number() []byte {
	s.skipSpace()
	from := s.at
	s.follows('-')
	if whole := s.at; s.digits() == 0 || s.text[whole] == '0' && s.at > whole+1 {
		s.giveUp()
	}
	if s.follows('.') && s.digits() == 0 {
		s.giveUp()
	}
	if s.follows('e') || s.follows('E') {
		if !s.follows('+') {
			s.follows('-')
		}
		if s.digits() == 0 {
			s.giveUp()
		}
	}
	if s.failed {
		return nil
	}
	return s.text[from:s.at]
}

// follows consumes c if it is the next byte.
func (s *Scanner) follows(c byte) bool {
	if s.at == len(s.text) || s.text[s.at] != c {
		return false
	}
	s.at++
	return true
}

// digits consumes digits and returns their count.
func (s *Scanner) digits() int {
	from := s.at
	for s.at < len(s.text) && '0' <= s.text[s.at] && s.text[s.at] <= '9' {
		s.at++
	}
	return s.at - from
}

// Bool reads true or false.
func (s *Scanner) Bool() bool {
	if s.skipSpace() == 't' {
		s.word("true")
		return !s.failed
	}
	s.word("false")
	return false
}

func (s *Scanner) word(word string) {
	if end := s.at + len(word); end <= len(s.text) && string(s.text[s.at:end]) == word {
		s.at = end
		return
	}
	s.giveUp()
}

// Value returns the bytes of any value, or nil if the scanner gave up.
func (s *Scanner) Value() []byte {
	s.skipSpace()
	from := s.at
	s.skip(0)
	if s.failed {
		return nil
	}
	return s.text[from:s.at]
}

// skip discards a value.
func (s *Scanner) skip(depth int) {
	if depth > maxDepth {
		s.giveUp()
	}
	switch s.skipSpace() {
	case '{':
		s.at++
		for first := true; s.more(first, '}'); first = false {
			s.raw()
			s.expect(':')
			s.skip(depth + 1)
		}
	case '[':
		for range s.List() {
			s.skip(depth + 1)
		}
	case '"':
		s.raw()
	case 't', 'f':
		s.Bool()
	case 'n':
		s.word("null")
	default:
		s.number()
	}
}
