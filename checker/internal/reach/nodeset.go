package reach

import (
	"iter"
	"math/bits"
)

// maxNodes is the size of the largest NodeSet. It is above the limit of scenarios.
const maxNodes = 128

// NodeSet is a set of nodes, by their index in cluster.nodes.
type NodeSet [maxNodes / 64]uint64

// SetOf returns the set of one node.
func SetOf(node int) (s NodeSet) {
	s[node/64] = 1 << (node % 64)
	return s
}

// Has reports whether a node is in the set.
func (s NodeSet) Has(node int) bool { return s[node/64]>>(node%64)&1 == 1 }

// Union returns the nodes in either set.
func (s NodeSet) Union(t NodeSet) NodeSet { return NodeSet{s[0] | t[0], s[1] | t[1]} }

// Intersection returns the nodes in both sets.
func (s NodeSet) Intersection(t NodeSet) NodeSet { return NodeSet{s[0] & t[0], s[1] & t[1]} }

// Minus returns the nodes that are not in t.
func (s NodeSet) Minus(t NodeSet) NodeSet { return NodeSet{s[0] &^ t[0], s[1] &^ t[1]} }

// Empty reports whether the set has no node.
func (s NodeSet) Empty() bool { return s == NodeSet{} }

// Contains reports whether t is a subset of s.
func (s NodeSet) Contains(t NodeSet) bool { return t.Minus(s).Empty() }

// Size returns the number of nodes.
func (s NodeSet) Size() int { return bits.OnesCount64(s[0]) + bits.OnesCount64(s[1]) }

// Set adds a node if in is true, and removes it otherwise.
func (s *NodeSet) Set(node int, in bool) {
	*s = s.Minus(SetOf(node))
	if in {
		*s = s.Union(SetOf(node))
	}
}

// All yields the nodes in ascending order.
func (s NodeSet) All() iter.Seq[int] {
	return func(yield func(int) bool) {
		for i, word := range s {
			for ; word != 0; word &= word - 1 {
				if !yield(64*i + bits.TrailingZeros64(word)) {
					return
				}
			}
		}
	}
}
