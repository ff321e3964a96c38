package protocol

import (
	"os"

	"muster/model/run"
)

// ReadAccess takes the login from the environment. Simulated clusters have no TLS, so guests leave that code out.
func (c *Cluster) ReadAccess(string) error {
	if c.Access.Username = os.Getenv(run.EnvUsername); c.Access.Username != "" {
		c.Access.Password = os.Getenv(run.EnvPassword)
	}
	return nil
}
