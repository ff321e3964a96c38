package document

// Node is a value of a document whose structure is not known beforehand. The zero Node stands for an absent value.
type Node struct {
	// Key is the name of an object's member.
	Key string
	// Line counts from 1. For a list or an object that has a key, it is the key's line.
	Line int
	// Text is a scalar as it was written, without quotes. It is empty for null.
	Text string
	// Quoted is set for a string that is marked as one. Block is set if its lines follow Line unchanged, as after | in
	// YAML.
	Quoted, Block bool
	// IsList and IsObject say what Children are: elements or members, in the order of the text.
	IsList, IsObject bool
	Children         []Node
}

// Root returns the document's value. Several YAML documents are a list.
func (d *Document) Root() Node { return d.root.node() }

func (v *value) node() Node {
	n := Node{Line: v.line, IsList: v.kind == kindList, IsObject: v.kind == kindObject, Block: v.block}
	n.Quoted = v.kind == kindString && !v.plain
	if v.kind != kindNull {
		n.Text = v.text
	}
	for _, element := range v.elements {
		n.Children = append(n.Children, element.node())
	}
	for _, m := range v.members {
		child := m.value.node()
		child.Key = m.key
		if child.IsList || child.IsObject {
			child.Line = m.line
		}
		n.Children = append(n.Children, child)
	}
	return n
}

// Get returns the value to which some keys lead. Of a repeated key, the last counts.
func (n Node) Get(keys ...string) Node {
	for _, key := range keys {
		var found Node
		for _, child := range n.Children {
			if child.Key == key {
				found = child
			}
		}
		n = found
	}
	return n
}

// Exists reports whether the document has the value, even as null.
func (n Node) Exists() bool { return n.Line > 0 }
