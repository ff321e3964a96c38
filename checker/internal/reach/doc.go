// Package reach says who reaches whom at each moment of a run, and from that, which writes a node must know and which
// requests it must answer. Start with [Groups] and [Epoch]. cluster_changes.go says what each kind of fault does.
package reach
