package deployment

import (
	"path"
	"regexp"
	"strings"

	"muster/cmd/settings/internal/value"
)

// unit returns the process of a systemd unit, or of a drop-in for one. files are those known on its machine.
func unit(name string, content value.Text, files Files) Process {
	var ofFiles []Variable // they override Environment=
	p := Process{Line: content.Line, Names: []string{strings.TrimSuffix(path.Base(name), ".service")}}
	var start value.Text
	inService := false
	for _, statement := range statementsOf(content) {
		if strings.HasPrefix(statement.Value, "[") {
			inService = strings.TrimSpace(statement.Value) == "[Service]"
		}
		key, text, _ := strings.Cut(statement.Value, "=")
		right := statement.With(strings.TrimLeft(text, " \t"))
		switch key = strings.TrimSpace(key); {
		case !inService:
		case key == "Environment" && right.Value == "":
			p.Variables = nil
		case key == "Environment":
			for _, word := range value.Split(right) {
				p.Variables = append(p.Variables, assigned(word.With(withoutSpecifiers(word.Value))))
			}
		case key == "EnvironmentFile" && right.Value != "":
			file, _ := files.Find(path.Clean(strings.TrimPrefix(value.Clean(right.Value), "-")))
			variables, err := variablesOf(file.Text)
			if file.Value == "" || err != nil {
				p.Unseen = append(p.Unseen, statement.Line)
			}
			ofFiles = append(ofFiles, variables...)
		case key == "WorkingDirectory":
			p.Folder = strings.TrimPrefix(right.Value, "-")
		case key == "ExecStart":
			start = right
		default: // such as a line that has lost its backslash, or an ExecStartPre that edits a file
			p.Variables = append(p.Variables, Variable{Remark, statement})
		}
	}
	p.Variables = append(p.Variables, ofFiles...)
	p.Command = unitCommand(start, Lookup(p.Variables))
	p.OwnStart = len(p.Command) > 0
	p.Partial = !p.OwnStart
	return p
}

// Remark is the name of the variables that hold other text about a process. No real variable can have it.
const Remark = "=remark"

// statementsOf returns the statements of a unit. A continued one keeps its backslashes and lines, but no comments.
func statementsOf(content value.Text) (statements []value.Text) {
	continued := false
	for i, line := range strings.Split(content.Value, "\n") {
		line = strings.TrimSpace(line)
		isComment := strings.HasPrefix(line, "#") || strings.HasPrefix(line, ";")
		switch {
		case continued && isComment:
			statements[len(statements)-1].Value += "\\\n"
		case continued:
			statements[len(statements)-1].Value += line
		case isComment, line == "":
			continue
		default:
			statement := content.With(line)
			statement.Line = content.LineOf(i + 1)
			statements = append(statements, statement)
		}
		if !isComment {
			last := &statements[len(statements)-1]
			if last.Value, continued = strings.CutSuffix(last.Value, `\`); continued {
				last.Value += " \\\n"
			}
		}
	}
	return statements
}

var (
	specifier = regexp.MustCompile(`%[%a-zA-Z]`)
	// wholeVariable matches a word that systemd splits, and innerVariable what it expands inside a word.
	wholeVariable = regexp.MustCompile(`^\$\w+$`)
	innerVariable = regexp.MustCompile(`\$\$|\$\{\w+\}`)
)

// withoutSpecifiers replaces what systemd fills in, such as %H.
func withoutSpecifiers(text string) string {
	return specifier.ReplaceAllStringFunc(text, func(match string) string {
		if match == "%%" {
			return "%"
		}
		return value.Unset
	})
}

// unitCommand returns the words of ExecStart.
func unitCommand(start value.Text, variables value.Lookup) (words []value.Text) {
	expand := func(text string) string { return value.Expand(text, variables) }
	for _, word := range value.Split(start.With(strings.TrimLeft(start.Value, "-+!:"))) {
		if wholeVariable.MatchString(word.Value) {
			words = append(words, value.Split(word.With(expand(word.Value)))...)
		} else {
			words = append(words, word.With(innerVariable.ReplaceAllStringFunc(withoutSpecifiers(word.Value), expand)))
		}
	}
	return words
}
