package node

import (
	"context"
	"log/slog"
	"slices"

	"muster/nodes/auth"
)

// authenticate sets up authentication, unless accounts is nil. seed runs until the cluster has its initial accounts,
// and then closes n.seeded.
func (n *Node) authenticate(
	accounts *auth.Accounts, log *slog.Logger,
) (guard *auth.Guard, seed func(context.Context), err error) {
	n.accounts = &auth.Editor{
		Directory: auth.NewDirectory(), Propose: n.proposeAccounts,
		Barrier: func(ctx context.Context) error { return n.consensus.ReadBarrier(ctx) },
	}
	n.seeded = make(chan struct{})
	if accounts == nil {
		close(n.seeded)
		return nil, func(context.Context) {}, nil
	}
	if guard, err = auth.New(*accounts, n.accounts.Directory); err != nil {
		return nil, nil, &OptionError{"Accounts", err}
	}
	key, value := guard.Identity()
	n.peers.SetHeader(key, value)
	if n.raftPeers != n.peers {
		n.raftPeers.SetHeader(key, value)
	}
	n.rpc.Require(guard.FromMember)
	return guard, func(ctx context.Context) {
		if err := n.accounts.Seed(ctx, *accounts); err != nil {
			log.Warn("failed to initialize the accounts", "error", err.Error())
			return
		}
		close(n.seeded)
	}, nil
}

// agreed returns nil once the node has applied all committed entries and the initial accounts.
func (n *Node) agreed(ctx context.Context) error {
	if err := n.consensus.ReadBarrier(ctx); err != nil {
		return err
	}
	select {
	case <-n.seeded:
		return nil
	default:
		return auth.ErrNotReady
	}
}

// proposeAccounts submits a change of the accounts to Raft. A rejection is returned as the error.
func (n *Node) proposeAccounts(ctx context.Context, command auth.Command) error {
	text, err := command.Encode()
	if err != nil {
		return err
	}
	answer, err := n.consensus.Apply(ctx, slices.Concat(accountsMark, text))
	if rejection, rejected := answer.(error); err == nil && rejected {
		return auth.Rejection(rejection.Error()) // forwarding to the leader loses the type
	}
	return err
}

// identityOf returns the secret for the Raft port, or "" if authentication is off.
func identityOf(guard *auth.Guard) string {
	key, value := guard.Identity()
	if value == "" {
		return ""
	}
	return key + "=" + value
}
