package scenarios

import "muster/model/run"

// AddNode starts a spare node of the cluster (Cluster.Spares), which becomes a member.
func AddNode(spare Role) Fault { return Fault{Kind: run.KindAddNode, On: []Role{spare}} }

// RemoveNode takes a node out of the member list and stops it.
func RemoveNode(role Role) Fault { return Fault{Kind: run.KindRemoveNode, On: []Role{role}} }

// ReplaceNode takes a node out and starts a spare in its place.
func ReplaceNode(out, spare Role) Fault {
	return Fault{Kind: run.KindReplaceNode, Sides: [][]Role{{out}, {spare}}}
}

// WrongMembers restarts nodes with a member list that names only them.
func WrongMembers(roles ...Role) Fault { return Fault{Kind: run.KindWrongMembers, On: roles} }

// RightMembers undoes WrongMembers, with another restart.
func RightMembers(roles ...Role) Fault { return Fault{Kind: run.KindRightMembers, On: roles} }
