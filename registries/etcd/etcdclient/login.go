package etcdclient

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	grpcmetadata "google.golang.org/grpc/metadata"

	"muster/registries"
	"muster/registries/access"
)

// login adds a user's token to the calls of one client, at all nodes. The library's own login would authenticate for
// each connection and each stream, and so for each renewal. Every time costs the cluster a password hash and a write.
type login struct {
	name, password string
	// token is nil until the client has logged in, and empty if the cluster has authentication turned off.
	token atomic.Pointer[string]
}

// options returns the interceptors that log in, or none for an empty name.
func (l *login) options() []grpc.DialOption {
	if l.name == "" {
		return nil
	}
	return []grpc.DialOption{grpc.WithChainUnaryInterceptor(l.unary), grpc.WithChainStreamInterceptor(l.stream)}
}

func (l *login) unary(ctx context.Context, method string, request, reply any, to *grpc.ClientConn,
	invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	if _, logsIn := request.(*etcdserverpb.AuthenticateRequest); logsIn {
		return invoke(ctx, method, request, reply, to, options...)
	}
	return l.retry(func() error {
		ctx, err := l.authorize(ctx, to)
		if err != nil {
			return err
		}
		return invoke(ctx, method, request, reply, to, options...)
	})
}

func (l *login) stream(ctx context.Context, about *grpc.StreamDesc, to *grpc.ClientConn, method string,
	open grpc.Streamer, options ...grpc.CallOption) (grpc.ClientStream, error) {
	ctx, err := l.authorize(ctx, to)
	if err != nil {
		return nil, err
	}
	return open(ctx, about, to, method, options...)
}

// retry repeats a call once with a new token, if the node refused the old one. A token expires, and a node that has
// restarted may not know it.
func (l *login) retry(call func() error) error {
	err := call()
	if l.name == "" || !isAny(err, rpctypes.ErrInvalidAuthToken, rpctypes.ErrAuthOldRevision, rpctypes.ErrUserEmpty) {
		return err
	}
	l.token.Store(nil)
	return call()
}

// authorize returns a context that carries the token. It logs in if necessary. Its errors wrap registries.ErrNotDone.
func (l *login) authorize(ctx context.Context, to *grpc.ClientConn) (context.Context, error) {
	token := l.token.Load()
	if token == nil {
		answer, err := etcdserverpb.NewAuthClient(to).Authenticate(ctx,
			&etcdserverpb.AuthenticateRequest{Name: l.name, Password: l.password})
		switch {
		case isAny(err, rpctypes.ErrAuthFailed):
			return nil, fmt.Errorf("%w: %w: log in as %s: %v", registries.ErrNotDone, access.ErrDenied, l.name,
				rpctypes.ErrAuthFailed)
		case err != nil && !isAny(err, rpctypes.ErrAuthNotEnabled):
			return nil, fmt.Errorf("%w: log in as %s: %v", registries.ErrNotDone, l.name, err)
		}
		token = new(answer.GetToken())
		l.token.Store(token)
	}
	if *token == "" {
		return ctx, nil
	}
	return grpcmetadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, *token), nil
}

// isAny reports whether an error of gRPC or of the library is one of etcd's errors.
func isAny(err error, targets ...error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(rpctypes.Error(err), target) })
}
