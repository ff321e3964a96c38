//go:build starter

package machine

import (
	"context"
	"errors"
)

type (
	wazeroRuntime = struct{}
	wazeroModule  = struct{}
)

var errNoWazero = errors.New("make simulate has built muster without wazero; run make build, and try again")

func (*Engine) compiler(context.Context, checking) (wazeroRuntime, error) {
	return struct{}{}, errNoWazero
}

func (*Code) module(context.Context, checking) (wazeroModule, error) { return struct{}{}, errNoWazero }

func newWazeroInstance(*Process) (instance, error) { return nil, errNoWazero }
