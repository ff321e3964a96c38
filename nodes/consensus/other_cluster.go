package consensus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"muster/nodes/storage"
)

// ErrOtherCluster means that a node's data folder and its listed members belong to different clusters.
var ErrOtherCluster = errors.New("the data folder belongs to another cluster")

// compareEvery is the interval at which a node in doubt asks the listed members for their cluster.
const compareEvery = time.Second

// CheckCluster returns an error that wraps ErrOtherCluster if this node must not serve. It asks the listed members only
// if they are not its voters, since it could then have a leader that they do not have.
func (n *Node) CheckCluster(ctx context.Context) error {
	if n.votersAreListed() {
		return nil
	}
	_, err := n.compareClusters(ctx, true)
	return err
}

// WatchCluster repeats the comparison of CheckCluster whenever there is doubt. It returns nil when ctx ends. It logs
// the members of other clusters that are no reason for this node to stop.
func (n *Node) WatchCluster(ctx context.Context) error {
	var logged time.Time
	for starting := true; sleep(ctx, compareEvery); {
		starting = starting && n.leader() == ""
		if !n.gate.mixed.Swap(false) && !starting && n.votersAreListed() {
			continue
		}
		strangers, err := n.compareClusters(ctx, starting)
		if err != nil {
			return err
		}
		if len(strangers) > 0 && time.Since(logged) > stuckAfter {
			logged = time.Now()
			n.config.Logger.Error("some listed members belong to another cluster, and do not replicate with this "+
				"node. Correct the member lists, or restart the nodes of the unwanted cluster with empty data folders",
				"cluster", n.gate.cluster.get().ID, "members", strangers)
		}
	}
	return nil
}

// votersAreListed reports whether the voters are exactly the listed members.
func (n *Node) votersAreListed() bool {
	return slices.Equal(n.voterNames(), slices.Sorted(slices.Values(n.listed())))
}

// compareClusters returns the listed members that belong to other clusters, and an error if this node must give way.
func (n *Node) compareClusters(ctx context.Context, starting bool) (strangers []string, err error) {
	view := clusterView{n.config.Self, n.gate.cluster.get(), n.voterNames(), n.listed(), starting}
	if view.cluster.ID == "" || len(view.voters) == 0 {
		return nil, nil
	}
	answers := n.progress(ctx, view.listed)
	for _, member := range view.listed {
		if n.checkCandidate(member, answers[member]) != nil {
			strangers = append(strangers, member)
		}
	}
	if why := view.givesWay(answers); why != "" {
		err = fmt.Errorf("%w: %s is of cluster %s with the members %v, but %s. To join them, move the folder away "+
			"and start this node with an empty one; writes that only this folder has are then lost. To keep this "+
			"folder's data instead, list only the members of its cluster and nodes with empty folders",
			ErrOtherCluster, n.config.DataFolder, view.cluster.ID, view.voters, why)
	}
	return strangers, err
}

// checkCandidate returns an error if a member's log must not be mixed with this node's. A folder without an ID is
// trusted, for upgrades, except by a node that is the only voter: that is what a node started alone by mistake is.
func (n *Node) checkCandidate(member string, answer memberState) error {
	switch ours, theirs := n.gate.cluster.get().ID, answer.clusterID(); {
	case answer.Last == 0 || theirs == ours:
		return nil
	case theirs != "":
		return fmt.Errorf("%s belongs to cluster %s, not to this one", member, theirs)
	case onlyVoter(n.configured(), n.gate.self) && !slices.ContainsFunc(n.configured(), named(member)):
		return fmt.Errorf("%s has the log of an unknown cluster", member)
	}
	return nil
}

// clusterView is what a node knows of its own cluster.
type clusterView struct {
	self           string
	cluster        storage.Cluster
	voters, listed []string
	// starting is true until the node has known a leader.
	starting bool
}

// givesWay returns why the node must stop, given the answers of the listed members, or "" if it need not. One stray
// node must never stop a working cluster.
func (v clusterView) givesWay(answers map[string]memberState) string {
	of := map[string][]string{v.cluster.ID: {v.self}}
	for _, member := range v.listed {
		if answer := answers[member]; answer.clusterID() != "" {
			of[answer.clusterID()] = append(of[answer.clusterID()], member)
		}
	}
	for _, member := range v.listed {
		answer := answers[member]
		switch theirs := answer.clusterID(); {
		case theirs == "" || theirs == v.cluster.ID:
		case len(of[theirs]) > len(v.listed)/2:
			return fmt.Sprintf("%v, a majority of the listed members, are of cluster %s", of[theirs], theirs)
		case slices.Equal(v.voters, []string{v.self}) && slices.Contains(answer.Voters, v.self) &&
			theirs != v.cluster.Replaces:
			return fmt.Sprintf("%s knows this node as a member of cluster %s", member, theirs)
		case v.starting && answer.Cluster.Replaces == v.cluster.ID && len(of[v.cluster.ID]) <= len(v.voters)/2:
			return fmt.Sprintf("--reset-members has replaced that cluster by cluster %s, of which %s is a member",
				theirs, member)
		}
	}
	return ""
}
