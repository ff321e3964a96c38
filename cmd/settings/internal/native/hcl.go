package native

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hashicorp/hcl/hcl/ast"
	hcl "github.com/hashicorp/hcl/hcl/parser"

	"muster/cmd/settings/internal/value"
	"muster/registries"
)

// parseHCL parses version 1 of HCL, with Consul's own parser. Version 2 rejects files that Consul accepts.
func parseHCL(text string, _ value.Lookup) ([][]Leaf, error) {
	if strings.HasPrefix(strings.TrimSpace(text), "{") { // JSON is a form of HCL
		return parseTree(registries.JSON, text)
	}
	file, err := hcl.Parse([]byte(text))
	if err != nil {
		mistake := &syntaxError{syntax: registries.HCL}
		if placed, is := errors.AsType[*hcl.PosError](err); is {
			mistake.line = placed.Pos.Line
		}
		return nil, mistake
	}
	return [][]Leaf{leavesOfHCL("", file.Node)}, nil
}

// leavesOfHCL returns the settings in a node, which has a key.
func leavesOfHCL(key string, node ast.Node) (leaves []Leaf) {
	switch node := node.(type) {
	case *ast.ObjectList:
		for _, item := range node.Items {
			member := key
			for _, label := range item.Keys {
				member = below(member, fmt.Sprint(label.Token.Value()))
			}
			leaves = append(leaves, leavesOfHCL(member, item.Val)...)
		}
		return leaves
	case *ast.ObjectType:
		return leavesOfHCL(key, node.List)
	case *ast.LiteralType:
		return []Leaf{leafAt(node.Pos().Line, key, fmt.Sprint(node.Token.Value()))}
	case *ast.ListType:
		for _, entry := range node.List {
			if block, is := entry.(*ast.ObjectType); is { // Consul takes [{…}] for a block
				leaves = append(leaves, leavesOfHCL(key, block)...)
			}
		}
	}
	if len(leaves) == 0 {
		return []Leaf{leafAt(node.Pos().Line, key, list)}
	}
	return leaves
}
