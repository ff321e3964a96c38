//go:build !linux

package live

import (
	"net"

	"muster/internal/runner/execution"
	"muster/registries"
)

// Only Linux has network namespaces, so these stubs are never called.

func (n *namespaces) dial(string) registries.Dial { return new(net.Dialer).DialContext }

func (n *namespaces) within(string, func() error) error { return execution.ErrUnsupported }

type relay struct{}

func (n *namespaces) newRelay() (*relay, error) { return nil, execution.ErrUnsupported }

func (*relay) degrade(*namespaces, map[execution.Link]shape) {}
func (*relay) traffic() traffic                              { return traffic{} }
func (*relay) close() error                                  { return nil }
