package native

import (
	"errors"
	"fmt"
	"strings"

	"muster/cmd/settings/internal/value"
	"muster/model/document"
	"muster/registries"
)

func parseYAML(text string, _ value.Lookup) ([][]Leaf, error) {
	return parseTree(registries.YAML, text)
}

func parseJSON(text string, _ value.Lookup) ([][]Leaf, error) {
	return parseTree(registries.JSON, text)
}

func parseTree(syntax registries.Syntax, text string) (documents [][]Leaf, _ error) {
	roots, err := Trees(syntax, text)
	for _, root := range roots {
		if !root.IsObject {
			return nil, fmt.Errorf("the file must be an object of settings in %s", syntax)
		}
		documents = append(documents, Leaves("", root))
	}
	return documents, err
}

// Trees returns the documents of a text in YAML or JSON. The errors of package document quote no value.
func Trees(syntax registries.Syntax, text string) ([]document.Node, error) {
	d, err := document.Parse("."+string(syntax), []byte(text))
	switch {
	case errors.Is(err, document.ErrEmpty):
		return nil, nil
	case err != nil:
		return nil, err
	case d.IsList():
		return d.Root().Children, nil
	}
	return []document.Node{d.Root()}, nil
}

// Leaves returns the settings in a value, which has a key. The objects in a list count as one block, as for Consul.
func Leaves(key string, n document.Node) (leaves []Leaf) {
	if !n.IsObject && !n.IsList {
		return []Leaf{{Key: key, Text: value.Of(n), Quoted: n.Quoted, Plain: !n.Quoted}}
	}
	var entries []string
	for _, child := range n.Children {
		switch {
		case n.IsObject:
			leaves = append(leaves, Leaves(below(key, child.Key), child)...)
		case child.IsObject, child.IsList:
			leaves = append(leaves, Leaves(key, child)...)
		default:
			entries = append(entries, child.Text)
		}
	}
	if len(entries) > 0 { // the last comma keeps a list of one number from passing for that number
		leaves = append(leaves, leafAt(n.Line, key, strings.Join(entries, ",")+","))
	}
	return leaves
}
