package deployment

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"muster/cmd/settings/internal/value"
)

// pipe follows both sides of a |, between which cat may pass a here-document.
func (s *script) pipe(command *syntax.BinaryCmd) {
	outer := s.inPipe
	s.inPipe = true
	s.statement(command.X)
	s.inPipe = outer
	s.statement(command.Y)
	if !outer {
		s.keep(s.piped)
		s.piped = value.Text{}
	}
}

// keep records a text that a script uses in a way that is not followed.
func (s *script) keep(text value.Text) {
	if text.Value != "" {
		s.trace.Edits = append(s.trace.Edits, text)
	}
}

// write records what a call does to files. It reports whether that is all that the call does. Only a here-document
// and a plain copy give a file a known content.
func (s *script) write(c Call, redirections []*syntax.Redirect) bool {
	if len(c.Words) == 0 {
		return false
	}
	program := path.Base(c.Words[0].Value)
	isOption := func(word value.Text) bool { return strings.HasPrefix(word.Value, "-") }
	operands := slices.DeleteFunc(slices.Clone(c.Words[1:]), isOption)
	hasOptions := len(operands) < len(c.Words)-1
	input := s.piped
	s.piped = value.Text{}
	var target, appended string
	for _, r := range redirections {
		switch {
		case r.Hdoc != nil:
			input = s.hereDocument(r)
		case r.Op == syntax.RdrOut && r.N == nil:
			target = s.expand(r.Word, true)
		case r.Op == syntax.AppOut:
			appended = s.expand(r.Word, true)
			hasOptions = true
		case r.Op == syntax.RdrIn, r.Op == syntax.WordHdoc:
			s.keep(s.at(r.Word, s.expand(r.Word, true)))
		}
	}
	passesInput := program == "cat" && len(operands) == 0 && !hasOptions
	if program == "tee" && len(operands) == 1 && !hasOptions {
		target = operands[0].Value
		passesInput = true
	}
	switch {
	case passesInput && target == "" && s.inPipe:
		s.piped = input
		return true
	case serviceSection.MatchString(input.Value):
		s.trace.units = append(s.trace.units, input)
		return true
	case passesInput && target != "" && input.Value != "":
		s.replace(File{Path: Resolve(c.Folder, target), Text: input, Conditional: s.conditional})
		return true
	case program == "cp" && len(operands) == 2 && !hasOptions && !s.conditional:
		return s.copy(Resolve(c.Folder, operands[0].Value), operands[1])
	case target != "" && !strings.HasPrefix(target, "/dev/"):
		s.replace(File{Path: Resolve(c.Folder, target), Text: c.Words[0].With(""), Missing: true, Computed: true})
	case appended != "" && !s.start.system.files.mayHave(Resolve(c.Folder, appended)):
		s.replace(File{Path: Resolve(c.Folder, appended), Text: c.Words[0].With(""), Missing: true, Computed: true})
	}
	s.keep(input)
	return false
}

// replace writes a file. What it had before is kept, unless it is certain to be gone.
func (s *script) replace(f File) {
	if former, exists := s.start.system.files.Find(f.Path); exists && (s.conditional || f.Computed) {
		s.keep(former.Text)
	}
	s.start.system.add(f)
}

// copy follows cp for one file, and reports whether it could.
func (s *script) copy(source string, to value.Text) bool {
	files := s.start.system.files
	f, isExact := files.Find(source)
	target := Resolve(s.start.Folder, to.Value)
	existing, exists := files.Find(target)
	switch {
	case strings.HasSuffix(to.Value, "/"), exists && existing.IsFolder:
		target = path.Join(target, path.Base(source))
	case path.Ext(target) == "": // it may be a folder
		return false
	}
	if !isExact {
		f = File{Text: to.With(""), Missing: true}
	}
	f.Path = target
	f.ReadOnly = false
	s.start.system.add(f)
	return isExact
}

// hereDocument returns the text of a here-document. Quotes around its delimiter keep it from being expanded.
func (s *script) hereDocument(r *syntax.Redirect) value.Text {
	text := s.at(r.Hdoc, r.Hdoc.Lit())
	if delimiter := r.Word.Lit(); delimiter != "" && !strings.Contains(delimiter, `\`) {
		text.Value = s.expand(r.Hdoc, true)
	}
	text.Verbatim = s.text.Verbatim
	return text
}
