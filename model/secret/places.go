package secret

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// This file finds the values that may be secret. It goes by their place, and spares only what is known to be public.

// A Replacer returns what takes the place of a value. name is that of its parameter, header or variable.
type Replacer func(name, value string) string

var (
	publicValue  = regexp.MustCompile(`(?i)^(|true|false|null|yes|no|on|off)$`)
	publicHeader = regexp.MustCompile(`(?i)^(accept(-charset|-encoding|-language)?|content-(type|encoding|language)|` +
		`cache-control|connection|host|origin|user-agent)$`)
	publicVariable = regexp.MustCompile(`^(PATH|HOME|PWD|OLDPWD|SHELL|SHLVL|TMPDIR|USER|LOGNAME|HOSTNAME|TERM|LINES|` +
		`COLUMNS|LS_COLORS|TZ|LANG|LC_(ALL|CTYPE)|XDG_[A-Z]+_(HOME|DIRS?)|GO(MAXPROCS|MEMLIMIT|GC|DEBUG|TRACEBACK)|_)$`)
	// publicBesidePlaceholder matches a separator, a scheme or a port, as in http://{ip}:80.
	publicBesidePlaceholder = regexp.MustCompile(`^([/:,@ ]*|[a-z]+://|:\d+/?)$`)
)

// Value replaces a value, unless it is empty or a constant such as true.
func (replace Replacer) Value(name, value string) string {
	if publicValue.MatchString(value) {
		return value
	}
	return replace(name, value)
}

// Header replaces the value of a header, unless that is one such as Content-Type.
func (replace Replacer) Header(name, value string) string {
	if publicHeader.MatchString(name) {
		return value
	}
	return replace.Value(name, value)
}

// Variable replaces the value of a variable, unless that is one such as PATH.
func (replace Replacer) Variable(name, value string) string {
	if publicVariable.MatchString(name) {
		return value
	}
	return replace.Value(name, value)
}

// Around returns a Replacer that keeps the placeholders in a value, and replaces the texts between them.
func (replace Replacer) Around(placeholder *regexp.Regexp) Replacer {
	return func(name, value string) string {
		kept := placeholder.FindAllString(value, -1)
		if len(kept) == 0 {
			return replace(name, value)
		}
		var replaced strings.Builder
		kept = append(kept, "")
		for i, text := range placeholder.Split(value, -1) {
			if !publicBesidePlaceholder.MatchString(text) {
				text = replace.Value(name, text)
			}
			replaced.WriteString(text + kept[i])
		}
		return replaced.String()
	}
}

var (
	// userInfo captures the login of a URL, or of an address without a scheme.
	userInfo = regexp.MustCompile(`//(?P<value>[^\s?]+)@|(?P<value>[\w.%-]+:[^\s/]+)@`)
	// parameter captures each part of a query or a fragment, which may lack a name.
	parameter = regexp.MustCompile(`(?s)[?&#](?:(?P<name>[^=&#]*)=)?(?P<value>[^&#]*)`)
)

// URL replaces the login of a URL, and the values of its query and its fragment.
func (replace Replacer) URL(url string) string {
	end := strings.IndexAny(url+"?", "?#")
	query := url[end:]
	return replaceMatches(userInfo, url[:end], "a login", replace.Value) +
		replaceMatches(parameter, query, "a query", replace.Value)
}

// Parts of patterns.
const (
	// quotedValue captures a shell's word without its quotes.
	quotedValue = `(?:'(?P<value>[^']*)'|"(?P<value>[^"]*)"|(?P<value>[^\s;|&<>]*))`
	// dataOption matches an option of an HTTP client whose value is secret whatever it looks like, also after others.
	dataOption   = `(?:-[a-zA-Z]*?[dubF]|--[a-z2-]*(?:data|json|user|password|bearer|cookie|form)(?:-[a-z]+)?)`
	headerOption = `(?:-[a-zA-Z]*?H|--[a-z-]*header)`
)

var (
	assignment = regexp.MustCompile(`(?s)^([A-Za-z_]\w*)=(.*)`)
	httpClient = regexp.MustCompile(`(^|[\s/;|&("'` + "`" + `])(curl|wget)(\s|$)`)
	scriptFlag = regexp.MustCompile(`^-[a-z]*c$`)
	// attached divides a word into an option and its value.
	attached    = regexp.MustCompile(`(?s)^(--[\w-]+=|-[a-zA-Z]*?[dubFH])(.+)`)
	takesData   = regexp.MustCompile(`^` + dataOption + `=?$`)
	takesHeader = regexp.MustCompile(`^` + headerOption + `=?$`)
	// publicArgument matches an option, a method, a number, a path or a URL.
	publicArgument = regexp.MustCompile(
		`^(-|[A-Z]+$|[\d.]+$|[/.@~]|\w+://|[^\s=:/"]+(:(\d+|\{\w+\}))?/|[\w.-]+:\d{1,5}$)`)
	// These find the same within a word, which may be a script.
	innerVariable = regexp.MustCompile(`(?:^|[\s;(=])(?P<name>[A-Z_][A-Z0-9_]*)=` + quotedValue)
	// leadingVariables captures the assignments that begin a command of a script, and anyVariable each of them.
	leadingVariables = regexp.MustCompile(`(?:^|[;|(\n]|&&|\b(?:export|local|env|sudo|then|else|do) )\s*` +
		`(?P<value>(?:\w+=(?:'[^']*'|"[^"]*"|[^\s;|&<>]*)[ \t]*)+)`)
	anyVariable = regexp.MustCompile(`(?P<name>\w+)=` + quotedValue)
	innerHeader = regexp.MustCompile(`\s` + headerOption + `[\s=]*["'](?P<name>[\w-]+): *(?P<value>[^"']*)`)
	innerData   = regexp.MustCompile(`\s` + dataOption + `[\s=]*` + quotedValue)
	innerURL    = regexp.MustCompile(`(?P<value>[^\s'"]*(?:/[^\s'"]*\?|@)[^\s'"]*)`)
	// fromShell matches a value that a script takes from a variable or an argument.
	fromShell = regexp.MustCompile(`(^|\s)\$(\w+|\{\w+\})$`)
	// shellCode matches a value from its first command substitution on.
	shellCode = regexp.MustCompile("(?s)(\\$\\(|`).*")
)

// Command replaces, in the words of a command, the values of variables, URLs and headers. After curl or wget, it
// replaces the value of every option, unless that is known to be public. A variable comes first, follows a word such as
// env, or has a name in capitals.
func (replace Replacer) Command(words []string) []string {
	replaced := words[:0:0]
	takesVariable := true
	isHTTP := false
	isRemote := false
	previous := ""
	pending := "" // the previous word, unless that has a value attached
	for _, word := range words {
		variable := assignment.FindStringSubmatch(word)
		isRemoteScript := isRemote && strings.ContainsAny(word, " ;|&$`")
		isScript := scriptFlag.MatchString(previous) || isRemoteScript
		isCapitalized := variable != nil && variable[1] == strings.ToUpper(variable[1]) && !isScript
		isAnnounced := variable != nil && takesVariable && !isScript
		option, argument := pending, word
		if parts := attached.FindStringSubmatch(word); parts != nil {
			option, argument = parts[1], parts[2]
		}
		lead := strings.TrimSuffix(word, argument)
		name, value, isHeader := strings.Cut(argument, ":")
		isHeader = isHeader && !strings.HasPrefix(value, "//") // docker -H takes an address
		isUnknown := strings.HasPrefix(option, "-") && !takesHeader.MatchString(option) &&
			!publicArgument.MatchString(argument)
		isData := takesData.MatchString(option) || isUnknown
		switch {
		case isHeader && takesHeader.MatchString(option):
			trimmed := strings.TrimLeft(value, " ")
			replaced = append(replaced, strings.TrimSuffix(word, trimmed)+replace.Header(name, trimmed))
		case isHTTP && isData:
			replaced = append(replaced, lead+replace.Value(option, argument))
		case isAnnounced || isCapitalized:
			replaced = append(replaced, variable[1]+"="+replace.Variable(variable[1], variable[2]))
		default:
			replaced = append(replaced, replace.within(word, isScript))
		}
		program := path.Base(word)
		takesVariable = isAnnounced || slices.Contains([]string{"env", "sudo", "-e", "--env"}, program)
		isHTTP = isHTTP || program == "curl" || program == "wget"
		isRemote = isRemote || program == "ssh"
		previous = word
		pending = word
		if lead != "" {
			pending = ""
		}
	}
	return replaced
}

// within is Command for the inside of one word. It leaves the commands that a shell would substitute, so that a reader
// sees all that runs.
func (replace Replacer) within(word string, isScript bool) string {
	literal := Replacer(func(name, value string) string {
		if fromShell.MatchString(value) {
			return value
		}
		code := shellCode.FindString(value)
		return replace.Value(name, strings.TrimSuffix(value, code)) + code
	})
	if isScript {
		word = replaceMatches(leadingVariables, word, "", func(_, variables string) string {
			return replaceMatches(anyVariable, variables, "", literal.Variable)
		})
	}
	word = replaceMatches(innerVariable, word, "", literal.Variable)
	word = replaceMatches(innerHeader, word, "", literal.Header)
	if client := httpClient.FindStringIndex(word); client != nil {
		word = word[:client[0]] + replaceMatches(innerData, word[client[0]:], "a body", literal.Value)
	}
	return replaceMatches(innerURL, word, "", func(_, url string) string { return literal.URL(url) })
}

// replaceMatches replaces the group "value" in each match of a pattern. The group "name", if any, replaces name.
func replaceMatches(pattern *regexp.Regexp, text, name string, replace Replacer) string {
	var replaced strings.Builder
	done := 0
	for _, match := range pattern.FindAllStringSubmatchIndex(text, -1) {
		name := name
		for i, group := range pattern.SubexpNames() {
			switch from, to := match[2*i], match[2*i+1]; {
			case from >= 0 && group == "name":
				name = text[from:to]
			case from >= 0 && group == "value":
				replaced.WriteString(text[done:from] + replace(name, text[from:to]))
				done = to
			}
		}
	}
	return replaced.String() + text[done:]
}
