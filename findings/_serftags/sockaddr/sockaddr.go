// Package sockaddr is a shim for hashicorp/go-sockaddr, which does not compile for wasip1. Memberlist uses it only to
// guess its own address, which the agent gives it, and to warn of a public address.
package sockaddr

import "errors"

type IfAddr struct{ SockAddr string }

func NewIPAddr(address string) (string, error) { return address, nil }

// IfByRFC reports all addresses as private, as those of simulated machines are.
func IfByRFC(_ string, all []IfAddr) (private, public []IfAddr, _ error) { return all, nil, nil }

func GetPrivateIP() (string, error) { return "", errors.ErrUnsupported }
