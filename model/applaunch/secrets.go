package applaunch

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"muster/model"
	"muster/model/run"
	"muster/model/secret"
	"muster/model/vault"
)

// This file keeps secrets out of scenarios. Flags and files pass through Hide as they are read, so whatever prints,
// stores or hashes a scenario sees only references. Only what starts or calls the programs uses Reveal.

// envHeaders is a variable that gives hidden headers by their names, as JSON.
const envHeaders = "MUSTER_REQUEST_HEADERS"

// notSecret matches the placeholders, which checkers look for, and what is hidden already.
var notSecret = regexp.MustCompile(strings.Join(append(placeholderNames(), vault.Reference.String()), "|"))

// Hide returns the applications with a reference in place of each value that may be secret.
func Hide(a model.Applications) model.Applications {
	hide := secret.Replacer(func(_, value string) string { return vault.Hide(value) }).Around(notSecret)
	hidden := replaced(a, hide)
	if r := hidden.Request; r != nil && secret.NewSet(Secrets(a)...).Hide(r.Contains) != r.Contains {
		r.Contains = hide("", r.Contains)
	}
	return hidden
}

// Reveal undoes Hide. The error says how to give the values that are not on this computer; they stay hidden.
func Reveal(a model.Applications) (model.Applications, error) {
	var needed []string
	reveal := func(name, text string) string {
		revealed, missing := vault.Reveal(text)
		var headers map[string]string
		if len(missing) > 0 && json.Unmarshal([]byte(os.Getenv(envHeaders)), &headers) == nil && headers[name] != "" {
			return headers[name]
		}
		for _, reference := range missing {
			line := fmt.Sprintf("%s=…   # for %s", vault.Variable(reference), name)
			if !slices.Contains(needed, line) {
				needed = append(needed, line)
			}
		}
		return revealed
	}
	if a = replaced(a, reveal); a.Request != nil {
		a.Request.Contains = reveal("contains", a.Request.Contains)
	}
	if len(needed) > 0 {
		return a, fmt.Errorf("the applications have hidden values that are not on this computer; "+
			"give them in these variables:\n  %s", strings.Join(needed, "\n  "))
	}
	return a, nil
}

// Secrets returns what to hide in the output of revealed applications.
func Secrets(a model.Applications) []secret.Secret {
	all := secret.CollectAround(notSecret, func(collect secret.Replacer) { replaced(a, collect) })
	return secret.Except(all, strings.Join([]string{a.Service, run.RoleProvider, run.RoleConsumer}, " "))
}

// replaced returns a copy of the applications with other values in their commands, their request and their list's URL.
func replaced(a model.Applications, replace secret.Replacer) model.Applications {
	a.Provider = replacedCommand(a.Provider, replace)
	a.Consumer = replacedCommand(a.Consumer, replace)
	a.Request = a.Request.Replaced(replace)
	if a.ListURL("") != "" {
		a.List = replace.URL(a.List)
	}
	return a
}

// replacedCommand returns the text of a command with other values. It leaves an invalid one, which never runs.
func replacedCommand(text string, replace secret.Replacer) string {
	command, err := Parse(text)
	if err != nil {
		return text
	}
	written := slices.Concat(command.Environment, []string{command.Program}, command.Arguments)
	words := replace.Command(written)
	if slices.Equal(words, written) {
		return text
	}
	for i, word := range words {
		if !plainWord.MatchString(notSecret.ReplaceAllString(word, "_")) {
			words[i] = "'" + strings.ReplaceAll(word, "'", `'"'"'`) + "'"
		}
	}
	return strings.Join(words, " ")
}

// plainWord matches a word of a command that needs no quotes.
var plainWord = regexp.MustCompile(`^[\w.,:/@=?+%-]+$`)
