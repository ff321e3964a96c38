package scenarios

import "muster/model/run"

// AddNode starts a spare node of the cluster (Cluster.Spares), which becomes a member.
func AddNode(spare Role) Fault { return Fault{Kind: run.KindAddNode, On: []Role{spare}} }

// RemoveNode takes a node out of the member list and stops it.
func RemoveNode(role Role) Fault { return Fault{Kind: run.KindRemoveNode, On: []Role{role}} }

// UnlistNode takes a node out of the member list, but does not stop it.
func UnlistNode(role Role) Fault { return Fault{Kind: run.KindUnlistNode, On: []Role{role}} }

// RelistNode puts a node back after UnlistNode, but does not start it.
func RelistNode(node Role) Fault { return Fault{Kind: run.KindRelistNode, On: []Role{node}} }

// ReplaceNode takes a node out and starts a spare in its place.
func ReplaceNode(out, spare Role) Fault {
	return Fault{Kind: run.KindReplaceNode, Sides: [][]Role{{out}, {spare}}}
}

// WrongMembers restarts nodes with a member list that names only them.
func WrongMembers(roles ...Role) Fault { return Fault{Kind: run.KindWrongMembers, On: roles} }

// RightMembers undoes WrongMembers, with another restart.
func RightMembers(roles ...Role) Fault { return Fault{Kind: run.KindRightMembers, On: roles} }
