//go:build !wasip1

package protocol

import (
	"net"
	"os"
	"strings"

	"muster/registries/access"
)

// ReadAccess takes the TLS settings and the login from the environment. registry names the driver, if there is one.
func (c *Cluster) ReadAccess(registry string) (err error) {
	scheme, _, _ := strings.Cut(c.Nodes[0].URL, "://")
	if c.Access, err = access.Read(registry, access.Addresses{Scheme: scheme}, os.Getenv); err != nil {
		return err
	}
	if c.Access.HasLogin() {
		c.redact = c.Access.Redactor()
	}
	if c.Access.GRPC != nil {
		c.dialGRPC = access.Over(c.Access.GRPC, (&net.Dialer{KeepAlive: -1}).DialContext)
	}
	return nil
}
