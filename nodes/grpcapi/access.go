package grpcapi

import (
	"cmp"
	"context"
	"errors"
	"net"
	"strings"

	"muster/model"
	"muster/nodes/auth"
	"muster/nodes/rpc"
)

// refuses reports whether the caller lacks a permission, and returns the result to answer with (Nacos:
// RemoteRequestAuthFilter).
func (h handlers) refuses(ctx context.Context, service named, action auth.Action) (rpc.Result, bool) {
	if !h.options.Auth.On() {
		return rpc.Result{}, false
	}
	key := service.key()
	resource := auth.Resource{Namespace: key.Namespace, Group: cmp.Or(key.Group, model.DefaultGroup), Service: key.Name}
	err := h.options.Auth.Permit(ctx, credentials(rpc.CallerOf(ctx)), action, resource)
	if err == nil {
		return rpc.Result{}, false
	}
	code := rpc.CodeServer
	var refusal auth.Refusal
	if errors.As(err, &refusal) {
		code = rpc.CodeForbidden
	}
	return rpc.Result{ResultCode: rpc.ResultFail, ErrorCode: code, Message: err.Error()}, true
}

// credentials returns the credentials in a request's headers.
func credentials(caller rpc.Caller) auth.Credentials {
	headers := caller.Headers
	token, found := strings.CutPrefix(headers["Authorization"], "Bearer ")
	if !found {
		token = headers["accessToken"]
	}
	return auth.Credentials{
		Token: token, Name: headers["username"], Password: headers["password"], From: host(caller.Address),
	}
}

// host returns an address without its port.
func host(address net.Addr) string {
	if address == nil {
		return ""
	}
	ip, _, err := net.SplitHostPort(address.String())
	if err != nil {
		return address.String()
	}
	return ip
}
