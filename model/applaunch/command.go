package applaunch

import (
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"

	"muster/model/run"
	"muster/model/spelling"
)

// Command is how an application starts.
type Command struct {
	// Environment holds its variables, as NAME=value.
	Environment []string
	// Program is a Go package or an executable.
	Program   string
	Arguments []string
}

var (
	assignment  = regexp.MustCompile(`^[A-Za-z_]\w*=`)
	quoted      = regexp.MustCompile(`'[^']*'|"[^"]*"`)
	placeholder = regexp.MustCompile(`\$?\{[A-Za-z]+\}`)
)

// Parse reads a command. As in a shell, it may begin with NAME=value, and quotes and backslashes keep a word together.
// No shell runs it, so Parse refuses pipes and redirections. It also refuses an unknown placeholder outside of
// quotes.
func Parse(text string) (c Command, _ error) {
	words, err := split(text)
	if err != nil {
		return c, err
	}
	for len(words) > 0 && assignment.MatchString(words[0]) {
		c.Environment, words = append(c.Environment, words[0]), words[1:]
	}
	if len(words) == 0 || words[0] == "" {
		return c, errors.New("the program is missing, as in './cmd/shop -servers {servers} -register {ip}'")
	}
	names := placeholderNames()
	for _, found := range placeholder.FindAllString(quoted.ReplaceAllString(text, " "), -1) {
		isLikeOurs := found == strings.ToLower(found) || slices.Contains(names, strings.ToLower(found))
		if isLikeOurs && !strings.HasPrefix(found, "$") && !slices.Contains(names, found) {
			return c, fmt.Errorf("unknown placeholder %s: %s", found, spelling.Hint(found, names))
		}
	}
	c.Program, c.Arguments = words[0], words[1:]
	return c, nil
}

func placeholderNames() (names []string) {
	for pair := range slices.Chunk(Place{}.replacements(), 2) {
		names = append(names, pair[0])
	}
	return names
}

// split divides a command into words.
func split(text string) (words []string, _ error) {
	var word []byte
	var quote byte
	inWord := false
	for i := 0; i < len(text); i++ {
		c := text[i]
		switch {
		case c == '\\' && i+1 < len(text) && canEscape(text[i+1], quote):
			i++
			word, inWord = append(word, text[i]), true
		case quote != 0 && c == quote:
			quote = 0
		case quote != 0:
			word = append(word, c)
		case c == '\'' || c == '"':
			quote, inWord = c, true
		case strings.IndexByte(" \t\r\n", c) >= 0:
			if inWord {
				words, word, inWord = append(words, string(word)), nil, false
			}
		case strings.IndexByte("|&<>", c) >= 0 && !inWord:
			return nil, fmt.Errorf("no shell runs the command, so %c must be quoted; for a pipe, write sh -c '…'", c)
		default:
			word, inWord = append(word, c), true
		}
	}
	if quote != 0 {
		return nil, fmt.Errorf("the quote %c is not closed", quote)
	}
	if inWord {
		words = append(words, string(word))
	}
	return words, nil
}

// canEscape reports whether a backslash escapes a character inside a quote, which is 0 outside of quotes.
func canEscape(c, quote byte) bool {
	if quote == '"' {
		return strings.IndexByte(`"\$`, c) >= 0
	}
	return quote == 0
}

// Place holds the values of the placeholders for one application.
type Place struct {
	// Servers are the nodes' addresses for clients, as ip:port. Server is one of them.
	Servers []string
	Server  string
	// Name and IP identify its machine. Data is a folder there that outlasts a restart.
	Name, IP, Data string
	Service        string
}

// PlaceOf returns the place of an application's machine, without Data. The machines take turns at the nodes for Server.
func PlaceOf(m run.Machine, turn int, service string, nodes []run.Machine) Place {
	p := Place{Name: m.Name, IP: m.Address, Service: service, Server: nodes[turn%len(nodes)].Address}
	for _, node := range nodes {
		p.Servers = append(p.Servers, node.Address)
	}
	return p
}

func (p Place) replacements() []string {
	host, port, _ := net.SplitHostPort(p.Server) // both are empty without a server
	return []string{
		"{servers}", strings.Join(p.Servers, ","), "{server}", p.Server, "{host}", host, "{port}", port,
		"{ip}", p.IP, "{name}", p.Name, "{service}", p.Service, "{data}", p.Data,
	}
}

// Fill replaces the placeholders in a text. It leaves ${name} alone, which a shell or a configuration file may use.
func (p Place) Fill(text string) string {
	values := strings.NewReplacer(p.replacements()...)
	return placeholder.ReplaceAllStringFunc(text, func(found string) string {
		if strings.HasPrefix(found, "$") {
			return found
		}
		return values.Replace(found)
	})
}

// At returns the command with the values of a place.
func (c Command) At(p Place) Command {
	fill := func(words []string) (filled []string) {
		for _, word := range words {
			filled = append(filled, p.Fill(word))
		}
		return filled
	}
	return Command{fill(c.Environment), c.Program, fill(c.Arguments)}
}
