package etcdclient

import (
	"context"
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"muster/model"
	"muster/registries/store"
)

// root is the user and the role that have all rights.
const root = "root"

// Operate does what etcdctl's defrag, auth enable, move-leader and member remove do.
func (c storeClient) Operate(ctx context.Context, call model.Call, prefix string, member store.Member) error {
	switch call {
	case model.Defragment:
		_, err := c.Defragment(ctx, member.URL)
		return err
	case model.RequireLogins:
		return c.requireLogins(ctx, prefix)
	}
	id, err := c.memberID(ctx, member.Name)
	if err != nil {
		return fmt.Errorf("%w: %w", store.ErrRefused, err)
	}
	if call == model.TransferLeader {
		_, err = c.MoveLeader(ctx, id)
		return refusedIf(err, rpctypes.ErrNotLeader)
	}
	_, err = c.MemberRemove(ctx, id)
	return refusedIf(err, rpctypes.ErrUnhealthy)
}

func (c storeClient) memberID(ctx context.Context, name string) (uint64, error) {
	list, err := c.MemberList(ctx, clientv3.WithSerializable())
	if err != nil {
		return 0, err
	}
	for _, member := range list.Members {
		if member.Name == name {
			return member.ID, nil
		}
	}
	return 0, fmt.Errorf("%s is not a member", name)
}

// requireLogins creates root and a user who may use only the store, each with a role of the same name. It may be
// repeated after a failure.
func (c storeClient) requireLogins(ctx context.Context, prefix string) error {
	for _, name := range []string{root, model.StoreUser} {
		_, err := c.UserAdd(ctx, name, model.StorePassword)
		if err == nil || errors.Is(err, rpctypes.ErrUserAlreadyExist) {
			_, err = c.RoleAdd(ctx, name)
		}
		if err == nil || errors.Is(err, rpctypes.ErrRoleAlreadyExist) {
			_, err = c.UserGrantRole(ctx, name, name)
		}
		if err != nil {
			return err
		}
	}
	_, err := c.RoleGrantPermission(ctx, model.StoreUser, prefix, clientv3.GetPrefixRangeEnd(prefix),
		clientv3.PermissionType(clientv3.PermReadWrite))
	if err == nil {
		_, err = c.AuthEnable(ctx)
	}
	return err
}
