// Package deployment finds the processes that a file starts, with their variables, commands and files. It reads compose
// files, Kubernetes manifests, charts' values, systemd units, shell scripts and files of variables. It knows no server.
package deployment

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"muster/cmd/settings/internal/native"
	"muster/cmd/settings/internal/value"
	"muster/model/document"
	"muster/registries"
)

// Kind is a kind of file, as a message names it.
type Kind string

// The kinds.
const (
	Native     Kind = "a file of settings"
	Compose    Kind = "a compose file"
	Kubernetes Kind = "a Kubernetes manifest"
	Values     Kind = "a file of Helm values"
	Unit       Kind = "a systemd unit"
	Script     Kind = "a shell script"
	Variables  Kind = "a file of variables"
)

// Process is what a file says about one program.
type Process struct {
	Line int
	// Names are those of its service, container or unit. Image is empty if the file names none.
	Names []string
	Image string
	// Tag is that of the image, if a chart or an operator takes it apart from the name.
	Tag string
	// Replicas is how many copies run, or 0 if that is not known.
	Replicas int
	// Variables are in the order in which they override each other.
	Variables []Variable
	// Command goes to the image's entry point, unless OwnStart is set. Cut holds the words that Compose leaves out.
	Command, Cut []value.Text
	OwnStart     bool
	// Folder is its working folder, if the file names one.
	Folder string
	Files  Files
	// Keys are the other values of a chart.
	Keys []native.Leaf
	// Unseen holds the lines that take variables or arguments from outside the file.
	Unseen []int

	// Partial is set if the file is only one input of whatever starts the program. Auxiliary is set for a job, or for
	// a part of a chart that is not the main one.
	Partial, Auxiliary bool
	// InContainer is set even if the file does not name the image.
	InContainer, InKubernetes bool
	// Idle, if not empty, is why the file does not start the process unless it is asked to.
	Idle string
}

// IsTemplated reports whether a chart or an operator makes the real container from the process.
func (p Process) IsTemplated() bool { return p.Partial && p.InKubernetes }

// noReplicas is a reason for Process.Idle.
const noReplicas = "it is given to a server with 0 replicas"

// setReplicas takes the number of copies from a text, which may be a variable.
func (p *Process) setReplicas(text string) {
	p.Replicas, _ = strconv.Atoi(text) // 0 if it is not a number
	if text == "0" {
		p.Idle = noReplicas
	}
}

// Variable is a variable of the environment. One without a name is a line that assigns nothing.
type Variable struct {
	Name string
	value.Text
}

// assigned returns the variable of a word such as NAME=value.
func assigned(word value.Text) Variable {
	if name, text, assigns := strings.Cut(word.Value, "="); assigns {
		return Variable{name, word.With(text)}
	}
	return Variable{"", word}
}

// Lookup returns the function that finds the last value of one of some variables.
func Lookup(variables []Variable) value.Lookup {
	return func(name string) (string, bool) {
		for _, v := range slices.Backward(variables) {
			if v.Name == name {
				return v.Value, true
			}
		}
		return "", false
	}
}

// Server is what Parse must know of the server whose settings are sought.
type Server struct {
	Syntaxes []registries.Syntax
	// Named reports whether the name of an image or of a part of a chart is the server's.
	Named func(name string) bool
	// Knows reports whether a key belongs in the server's own file, and Tunes whether it is a safe setting there.
	Knows, Tunes func(key string) bool
	// Mounts is that of a registries.Launch.
	Mounts map[string]string
}

// isTunedBy reports whether a value has a safe setting of the server's own file.
func (s Server) isTunedBy(n document.Node) bool {
	return slices.ContainsFunc(native.Leaves("", n), func(l native.Leaf) bool { return s.Tunes(l.Key) })
}

// foreign holds the kinds of file that muster does not read, with what they are recognized by.
var foreign = []struct {
	name string
	sign *regexp.Regexp
}{
	{"a Dockerfile", regexp.MustCompile(`\A(\s*(#|ARG ).*\n)*\s*FROM\s+\S`)},
	{"a Nomad job", regexp.MustCompile(`(?m)^job\s+"[^"]+"\s*\{`)},
	{"a file of Terraform", regexp.MustCompile(`(?m)^(resource|module|provider)\s+"[^"]+".*\{`)},
	{"an Ansible playbook", regexp.MustCompile(`(?m)^(- |  )hosts:.*\n(?s:.*)^  (tasks|roles):`)},
	{"Markdown", regexp.MustCompile("(?m)^```")},
	{"XML or HTML", regexp.MustCompile(`\A\s*<[?!a-zA-Z]`)},
}

var (
	serviceSection = regexp.MustCompile(`(?m)^[ \t]*\[Service\][ \t]*$`)
	writesUnit     = regexp.MustCompile(`(?m)<<-?\s*['"]?\w+.*\n(?:#.*\n|\n)*\[(Unit|Service)\]`)
	deploymentKey  = regexp.MustCompile(`(?m)^(apiVersion|services):\s`)
	// directive matches what only a template has outside quotes and comments.
	directive = regexp.MustCompile(`(?m)^[^#"'\n]*(\{\{|\{%|<%|%\{)`)
)

// Parse returns the kind of a file, and its processes. The server's own file gives one process, which has that file.
func Parse(name, content string, server Server) (Kind, []Process, error) {
	whole := value.Text{Value: content, Line: 1, Verbatim: true}
	isScript := strings.HasPrefix(content, "#!/") || strings.EqualFold(path.Ext(name), ".sh")
	if !isScript && writesUnit.MatchString(content) {
		if err := Explain(content, nil); err != nil { // such as a guide that quotes a script
			return "", nil, err
		}
		isScript = true
	}
	if !isScript && serviceSection.MatchString(content) {
		return Unit, []Process{unit(name, whole, nil)}, nil
	}
	if !isScript { // a script may write a file of any kind
		if kind, processes, err := parseStructured(name, content, server); kind != "" || err != nil {
			return kind, processes, Explain(content, err)
		}
		if err := Explain(content, nil); err != nil {
			return "", nil, err
		}
	}
	variables, err := variablesOf(whole)
	stray := slices.ContainsFunc(variables, func(v Variable) bool { return v.Name == "" })
	lower := slices.ContainsFunc(variables, func(v Variable) bool { return v.Name != strings.ToUpper(v.Name) })
	onlyVariables := err == nil && len(variables) > 0 && !stray
	switch {
	case isScript && (!onlyVariables || callsProgram(content)):
		command := []value.Text{whole.With("sh"), whole.With("-c"), whole}
		return Script, []Process{{Line: 1, Command: command, OwnStart: true, Partial: true}}, nil
	case isScript, onlyVariables && !lower, native.HasExtension(name, registries.Environment),
		native.SyntaxOf(name, content, server.Syntaxes...) == registries.Environment:
		return Variables, []Process{{Line: 1, Variables: variables, Partial: true}}, err
	}
	own := File{Path: path.Base(name), Text: whole, Unplaced: true}
	return Native, []Process{{Line: 1, Files: Files{own}, Partial: true}}, nil
}

// Explain returns an error that names the kind of a file that muster does not read. If parsing it failed, that may
// also be a template. Otherwise it returns parsing.
func Explain(content string, parsing error) error {
	isDeployment := parsing == nil && deploymentKey.MatchString(content)
	for _, kind := range foreign {
		if !isDeployment && kind.sign.MatchString(content) {
			return fmt.Errorf("this is %s, which muster does not read; copy the server's settings to a file of its "+
				"own or to cluster.settings", kind.name)
		}
	}
	if at := directive.FindStringIndex(content); parsing != nil && at != nil {
		return fmt.Errorf("line %d: this is a template, and muster renders none; name its output, such as that of "+
			"helm template", strings.Count(content[:at[1]], "\n")+1)
	}
	return parsing
}

// variablesOf parses a file of variables.
func variablesOf(t value.Text) (variables []Variable, _ error) {
	documents, err := native.Parse(registries.Environment, t, value.None)
	for _, leaf := range slices.Concat(documents...) {
		variables = append(variables, Variable{leaf.Key, leaf.Text})
	}
	return variables, err
}

// parseStructured is Parse for the deployments in YAML or JSON. It returns no kind for any other file.
func parseStructured(name, content string, server Server) (kind Kind, processes []Process, _ error) {
	syntax := native.SyntaxOf(name, content, registries.YAML, registries.JSON)
	isYAML := native.HasExtension(name, registries.YAML)
	roots, err := native.Trees(syntax, content)
	if err != nil && mergeTag.MatchString(content) {
		roots, err = native.Trees(syntax, withTagsInKeys(content))
	}
	mustParse := isYAML || deploymentKey.MatchString(content)
	if err != nil && mustParse {
		return "", nil, err
	}
	hasNativeSyntax := slices.Contains(server.Syntaxes, syntax)
	mayBeNative := hasNativeSyntax || !isYAML
	mayBeValues := IsNamedValues(name) || slices.ContainsFunc(roots, server.hasChartKey)
	switch {
	case len(roots) == 0:
		return "", nil, nil
	case slices.ContainsFunc(roots, isObjectOfKubernetes):
		return Kubernetes, manifests(roots, server), nil
	case servicesOf(roots[0]).Exists() && len(roots) > 1:
		return "", nil, errors.New("the compose file has several documents; name the output of docker compose config")
	case servicesOf(roots[0]).Exists():
		processes, err = compose(roots[0])
		return Compose, processes, err
	case mayBeNative && slices.ContainsFunc(roots, server.isTunedBy), mayBeNative && !mayBeValues:
		return "", nil, nil
	}
	for _, root := range roots {
		processes = append(processes, chart(root, server, true)...)
	}
	return Values, processes, nil
}

// IsNamedValues reports whether a file has a name such as values.yaml or values-prod.yaml.
func IsNamedValues(name string) bool {
	return native.HasExtension(name, registries.YAML) && slices.Contains(value.Words(path.Base(name)), "values")
}

// entries returns the elements of a list, or else the one value.
func entries(n document.Node) []document.Node {
	switch {
	case n.IsList:
		return n.Children
	case n.Text == "" && len(n.Children) == 0:
		return nil
	}
	return []document.Node{n}
}

// wordsOf returns the words of a command that is a list or one line. expand is applied first.
func wordsOf(n document.Node, expand func(string) string) (words []value.Text) {
	if !n.IsList {
		return value.Split(value.Of(n).With(expand(n.Text)))
	}
	for _, word := range n.Children {
		words = append(words, value.Of(word).With(expand(word.Text)))
	}
	return words
}
