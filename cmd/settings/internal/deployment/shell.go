package deployment

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"muster/cmd/settings/internal/value"
)

// script is the state of a shell script that is being followed. Both sides of each condition are followed, and what
// either assigns is marked as value.Computed.
type script struct {
	trace *Trace
	text  value.Text
	start Call
	depth int
	// variables are all that were assigned, and exported names those that programs get.
	variables []Variable
	exported  map[string]bool
	// conditional is set while the statements may or may not run.
	conditional bool
	// piped is the here-document that cat has written into the current pipe. inPipe is set left of a |.
	piped  value.Text
	inPipe bool
	// length is that of all expanded words, in bytes.
	length int
}

// boundary separates the words that one word of a script expands to.
const boundary = "\x00"

// run adds the calls of a script that a call starts with some arguments.
func (t *Trace) run(text value.Text, start Call, arguments []value.Text, depth int) {
	file, err := syntax.NewParser().Parse(strings.NewReader(text.Value), "")
	if err != nil {
		t.Rest = append(t.Rest, text)
		t.Unparsed = append(t.Unparsed, text.Line)
		return
	}
	s := &script{trace: t, text: text, start: start, depth: depth, exported: map[string]bool{}}
	s.variables = slices.Clone(start.Variables)
	for _, v := range start.Variables {
		s.exported[v.Name] = true
	}
	var joined []string
	for _, argument := range arguments {
		joined = append(joined, argument.Value)
	}
	s.variables = append(s.variables, Variable{"@", text.With(strings.Join(joined, boundary))})
	for _, statement := range file.Stmts {
		s.statement(statement)
	}
	for _, v := range s.variables[len(start.Variables):] {
		t.Rest = append(t.Rest, v.With(v.Name+"="+v.Value))
	}
}

// callsProgram reports whether a script has a statement such as NAME=value program, which looks like an assignment.
func callsProgram(content string) bool {
	file, err := syntax.NewParser().Parse(strings.NewReader(content), "")
	return err == nil && slices.ContainsFunc(file.Stmts, func(statement *syntax.Stmt) bool {
		call, isCall := statement.Cmd.(*syntax.CallExpr)
		return isCall && len(call.Args) > 0
	})
}

func (s *script) at(node syntax.Node, text string) value.Text {
	return value.Text{Value: text, Line: s.text.LineOf(int(node.Pos().Line()))}
}

func (s *script) statement(statement *syntax.Stmt) {
	switch command := statement.Cmd.(type) {
	case nil:
	case *syntax.CallExpr:
		s.call(command, statement.Redirs)
	case *syntax.DeclClause:
		for _, assignment := range command.Assigns { // those before the keyword
			s.assign(assignment, false)
		}
		for _, assignment := range command.Args {
			s.assign(assignment, command.Variant.Value == "export")
		}
	case *syntax.BinaryCmd:
		if command.Op == syntax.Pipe {
			s.pipe(command)
			return
		}
		s.statement(command.X)
		if command.Op == syntax.OrStmt || isTest(command.X) {
			s.perhaps(command.Y)
		} else {
			s.statement(command.Y)
		}
	case *syntax.Block:
		for _, inner := range command.Stmts {
			s.statement(inner)
		}
	default:
		s.perhaps(command)
	}
}

var testProgram = regexp.MustCompile(`^(\[|test|grep)$`)

// isTest reports whether a statement is there to decide something, and not expected to succeed.
func isTest(statement *syntax.Stmt) bool {
	switch command := statement.Cmd.(type) {
	case *syntax.CallExpr:
		return len(command.Args) > 0 && testProgram.MatchString(command.Args[0].Lit())
	case *syntax.BinaryCmd:
		return isTest(command.X) || isTest(command.Y)
	case *syntax.DeclClause:
		return false
	}
	return true
}

// perhaps follows the statements in a node that may or may not run.
func (s *script) perhaps(node syntax.Node) {
	before := s.conditional
	s.conditional = true
	syntax.Walk(node, func(inner syntax.Node) bool {
		statement, is := inner.(*syntax.Stmt)
		if is {
			s.statement(statement)
		}
		return !is
	})
	s.conditional = before
}

var field = regexp.MustCompile(`[^\s\x00]+`)

// uncertain marks each word of a text as computed.
func uncertain(text string) string { return field.ReplaceAllString(text, "${0}"+value.Computed) }

func (s *script) assign(assignment *syntax.Assign, export bool) {
	if assignment.Name == nil {
		s.trace.Rest = append(s.trace.Rest, s.at(assignment, s.expand(assignment.Value, true)))
		return
	}
	name := assignment.Name.Value
	s.exported[name] = s.exported[name] || export
	if assignment.Naked {
		return
	}
	former, _ := Lookup(s.variables)(name)
	text := s.expand(assignment.Value, true)
	if assignment.Array != nil {
		for _, element := range assignment.Array.Elems {
			text += boundary + s.expand(element.Value, false)
		}
	}
	if assignment.Append {
		text = former + text
	}
	if s.conditional {
		added, extends := strings.CutPrefix(text, former)
		if extends && added != strings.TrimLeft(added, " \t\n"+boundary) {
			text = former + uncertain(added)
		} else {
			text = uncertain(former + " " + text)
		}
	}
	s.variables = append(s.variables, Variable{name, s.at(assignment, text)})
}

func (s *script) call(command *syntax.CallExpr, redirections []*syntax.Redirect) {
	if len(command.Args) == 0 {
		for _, assignment := range command.Assigns {
			s.assign(assignment, s.exported[exportAll])
		}
		return
	}
	c := s.start
	c.Words = nil
	for _, word := range command.Args {
		for part := range strings.SplitSeq(s.expand(word, false), boundary) {
			if value.Clean(part) != "" {
				c.Words = append(c.Words, s.at(word, part))
			}
		}
	}
	c.Variables = slices.DeleteFunc(slices.Clone(s.variables), func(v Variable) bool { return !s.exported[v.Name] })
	for _, assignment := range command.Assigns {
		text := s.at(assignment, s.expand(assignment.Value, true))
		c.Variables = append(c.Variables, Variable{assignment.Name.Value, text})
		s.trace.Rest = append(s.trace.Rest, text.With(assignment.Name.Value+"="+text.Value))
	}
	if s.write(c.unwrapped(), redirections) {
		return
	}
	switch program := command.Args[0].Lit(); {
	case len(c.Words) == 0:
	case program == "." || program == "source":
		s.trace.Sourced = append(s.trace.Sourced, c.Words[0].Line)
	case program == "cd" && len(c.Words) == 2 && !s.conditional:
		s.start.Folder = Resolve(s.start.Folder, c.Words[1].Value)
	case program == "cd":
		s.start.Folder = ""
	case program == "unset":
		for _, word := range c.Words[1:] {
			s.unset(word)
		}
	case program == "set" && len(c.Words) > 1 && exportsAll.MatchString(c.Words[1].Value):
		s.exported[exportAll] = true
	default:
		s.trace.follow(c, s.depth)
	}
}

// exportAll is the entry of script.exported for set -a, which exportsAll matches.
const exportAll = "-a"

var exportsAll = regexp.MustCompile(`^-[a-z]*a`)

func (s *script) unset(name value.Text) {
	text := ""
	if s.conditional {
		text = value.Computed
	}
	s.variables = append(s.variables, Variable{name.Value, name.With(text)})
}

// expand returns the value of a word. Unless it is quoted, boundaries replace the spaces of its variables.
func (s *script) expand(word *syntax.Word, quoted bool) string {
	if word == nil {
		return ""
	}
	return s.expandParts(word.Parts, quoted)
}

var (
	escaped       = regexp.MustCompile(`\\(?:\n|(.))`)
	quotedEscaped = regexp.MustCompile("\\\\(?:\n|([$`\"\\\\]))")
	spaces        = regexp.MustCompile(`\s+`)
)

func (s *script) expandParts(parts []syntax.WordPart, quoted bool) string {
	var expanded strings.Builder
	for _, part := range parts {
		text := value.Computed
		switch part := part.(type) {
		case *syntax.Lit:
			text = escaped.ReplaceAllString(part.Value, "$1")
			if quoted {
				text = quotedEscaped.ReplaceAllString(part.Value, "$1")
			}
		case *syntax.SglQuoted:
			text = part.Value
		case *syntax.DblQuoted:
			text = s.expandParts(part.Parts, true)
		case *syntax.ArithmExp:
			text = calculate(part)
		case *syntax.ParamExp:
			if text = s.parameter(part); !quoted {
				text = spaces.ReplaceAllString(text, boundary)
			}
		}
		if s.length += len(text); s.length > 8*value.MaxLength {
			text = value.Computed
		}
		expanded.WriteString(text)
	}
	return expanded.String()
}

// constant matches arithmetic on decimal numbers. The library would take a variable for 0, and 010 for ten.
var constant = regexp.MustCompile(`^\$[( ]*(0|[1-9]\d{0,17})([) ]*[-+*/][( ]*(0|[1-9]\d{0,17}))*[) ]*$`)

// calculate returns the value of $((…)) if that is a constant, and otherwise value.Computed.
func calculate(expression *syntax.ArithmExp) string {
	var written strings.Builder
	if err := syntax.NewPrinter().Print(&written, expression); err != nil || !constant.MatchString(written.String()) {
		return value.Computed
	}
	number, err := expand.Arithm(&expand.Config{}, expression.X)
	if err != nil {
		return value.Computed
	}
	return strconv.Itoa(number)
}

var knownOperator = regexp.MustCompile(`^:?[-=+?]$`)

func (s *script) parameter(p *syntax.ParamExp) string {
	operator, word := "", ""
	if p.Exp != nil {
		operator = p.Exp.Op.String()
		word = s.expand(p.Exp.Word, true)
	}
	index, _ := p.Index.(*syntax.Word)
	wholeArray := index != nil && index.Lit() == "@"
	picks := p.Index != nil && !wholeArray
	transforms := operator != "" && !knownOperator.MatchString(operator)
	if p.Param == nil || p.Length || p.Excl || p.Slice != nil || p.Repl != nil || picks || transforms {
		return value.Computed
	}
	return value.Parameter(p.Param.Value, operator, word, Lookup(s.variables))
}
