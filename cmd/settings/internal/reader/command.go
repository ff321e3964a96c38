package reader

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/deployment"
	"muster/cmd/settings/internal/value"
	"muster/registries"
)

// The reasons why Java does not take a word.
const (
	afterArchive = "Java takes -D options only before -jar"
	inQuotes     = "its quotes are part of the variable, and the start script does not remove them"
)

// addCommand adds the flags and options of the call.
func (g *gatherer) addCommand() {
	words := g.call.Words
	if len(words) == 0 {
		return
	}
	first := value.Clean(words[0].Value)
	isFlag := strings.HasPrefix(first, "-")
	onlyArguments := isFlag || first == g.launch.Subcommand
	switch {
	case g.launch.Java && isJava(first):
		g.addJava(words[1:], false)
	case !g.explicit && !onlyArguments:
		g.view.rest = append(g.view.rest, words...)
		if !g.isScriptOfImage(first) && !g.call.Hidden && g.kind != deployment.Script {
			g.view.addGap(unknownProgram, words[0].Line)
		}
	case isFlag && g.call.Known != nil && !g.call.Assumed && !g.view.process.IsTemplated():
		g.fail(words[0].Line, "the command begins with a flag, and the image puts no program before it")
	case g.launch.Java:
		g.addJava(words, true)
	default:
		if g.explicit {
			words = words[1:]
		}
		if len(words) > 0 && value.Clean(words[0].Value) == g.launch.Subcommand {
			words = words[1:]
		}
		g.addFlags(words, g.explicit && !g.view.process.IsTemplated())
	}
}

// fail records why the server does not start.
func (g *gatherer) fail(line int, why string) {
	failure := fmt.Errorf("line %d: %s does not start, because %s", cmp.Or(line, g.view.process.Line), g.name, why)
	g.view.err = cmp.Or(g.view.err, failure)
}

// addLosses adds the settings that the deployment has for the call, but that do not reach it.
func (g *gatherer) addLosses() {
	for _, loss := range g.call.Losses {
		g.addUnused(loss.Why, "", func() {
			g.addVariables(loss.Variables)
			for _, v := range deployment.Effective(loss.Variables) {
				g.addImageVariable(v)
			}
			if g.launch.Java {
				g.addJava(loss.Words, true)
			} else {
				g.addFlags(loss.Words, false)
			}
		})
	}
}

// addJava adds a command line of Java. inProgram is set if it begins after the archive or the class.
func (g *gatherer) addJava(words []value.Text, inProgram bool) {
	for _, word := range words {
		clean := value.Clean(word.Value)
		name, text, assigns := strings.Cut(word.Value, "=")
		switch {
		case value.Opaque(clean):
			g.view.addGap(unknownWord, word.Line)
		case strings.HasPrefix(clean, "@"):
			g.view.addGap(otherFile, word.Line)
		case quotedOption.MatchString(clean):
			unquoted := []value.Text{word.With(strings.Trim(clean, `"'`))}
			g.addUnused(inQuotes, "", func() { g.addJava(unquoted, true) })
			if !inProgram && g.isFollowed {
				g.fail(word.Line, "Java takes an option in quotes for the name of a class; remove the quotes")
			}
		case assigns && strings.HasPrefix(name, "-D"):
			if s := g.add(registries.FromProperty, inProperty, name[2:], word.With(text)); inProgram {
				s.taken.Ignored = afterArchive
			}
		case assigns && strings.HasPrefix(name, "--") && inProgram:
			g.add(registries.FromFlag, inFlag, name[2:], word.With(text))
		default:
			isClass := g.launch.Program.MatchString(clean) && !strings.HasSuffix(clean, ".jar")
			inProgram = inProgram || clean == "-jar" || isClass
			g.view.rest = append(g.view.rest, word)
		}
	}
}

var (
	quotedOption = regexp.MustCompile(`^["']-`)
	isFlag       = regexp.MustCompile(`^--?[a-zA-Z]`).MatchString
)

// addFlags adds arguments as Go's package flag reads them. isExact is set if the server gets exactly these words.
func (g *gatherer) addFlags(words []value.Text, isExact bool) {
	words = slices.DeleteFunc(slices.Clone(words), func(w value.Text) bool { return value.Clean(w.Value) == "" })
	var previous *setting
	afterUnknown := false // such a word may be a flag that takes the next one
	for i := 0; i < len(words); i++ {
		word := words[i]
		name, text, assigns := strings.Cut(strings.TrimLeft(word.Value, "-"), "=")
		name = value.Clean(name)
		takesNext := !assigns && !slices.Contains(g.launch.Switches, name) && i+1 < len(words)
		isCertain := isExact && !afterUnknown && value.Doubt(word.Value) == ""
		switch {
		case value.Opaque(word.Value):
			g.view.addGap(unknownWord, word.Line)
			afterUnknown = true
			continue
		case !strings.HasPrefix(word.Value, "-"):
			if isCertain {
				g.fail(word.Line, strayWord(word.Value))
			}
			g.view.rest = append(g.view.rest, word)
			if previous != nil && value.Doubt(previous.Value) == "" {
				previous.doubt = "is followed by a word that is no flag, at which the server stops"
				previous.advice = "remove that word, or join it to the flag with ="
			}
			continue
		case isCertain && strings.Contains(name, " "):
			g.fail(word.Line, "a flag and its value are one word; join them with =")
		case takesNext && !isFlag(words[i+1].Value):
			i++
			word = words[i]
		case assigns:
			word.Value = text
		default:
			word.Value = "true"
		}
		afterUnknown = value.Doubt(word.Value) != ""
		if previous = nil; name != "" && name == g.launch.Fragment {
			g.addText(g.rules.Syntaxes[0], inFragment, word, "")
		} else {
			previous = g.add(registries.FromFlag, inFlag, name, word)
		}
	}
}

// strayWord says why a server does not start with a word that is no flag. It does not show the word.
func strayWord(word string) string {
	const cause = "its arguments have a word that is neither a flag nor a flag's value"
	switch {
	case word == "true" || word == "false":
		return cause + "; write a switch as --name=" + word
	case word != strings.TrimLeft(word, " \n\\"):
		return cause + "; a backslash does not continue a line here"
	}
	return cause
}
