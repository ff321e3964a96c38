package live

import (
	"context"
	"fmt"
	"time"

	"muster/internal/runner/system"
	"muster/model/serverlog"
	"muster/scenarios"
)

// healthChecksFlag is switched off on the loopback interface. Instances have made-up addresses: a namespace has no
// route to them, but the host may have one.
const healthChecksFlag = "--health-checks"

// dialEvery is the interval at which a starting node is tested for accepting connections.
const dialEvery = 20 * time.Millisecond

// untilAccepts returns a function that waits until a node accepts a TCP connection.
func (s *Stage) untilAccepts(name string) func(context.Context) error {
	dial, address := s.host.dial(name), s.host.address(name)
	return func(ctx context.Context) error {
		for {
			if conn, err := dial(ctx, "tcp", address); err == nil {
				_ = conn.Close() // nothing was sent
				return nil
			}
			if err := wait(ctx, dialEvery); err != nil {
				return err
			}
		}
	}
}

// failedToStart returns the error for a node that did not become ready. Unless it only rejected a flag, the recorder
// learns of all exits so far, and they violate the property running.
func (s *Stage) failedToStart(ctx context.Context, cluster scenarios.Cluster, p *process, err error) error {
	flag, line := p.refusedFlag()
	mayLackFlags := s.system.Server.Is(system.KindUsersNode)
	switch l, shared := s.host.(*loopback); {
	case ctx.Err() != nil:
		return ctx.Err()
	case !p.running() && flag == "" && len(cluster.Settings) > 0,
		!p.running() && flag != "" && !mayLackFlags && cluster.Tuned():
		return serverlog.RefusedSettings(p.name, cluster.NodeArguments(p.name), p.firstLines())
	case !mayLackFlags || flag == "":
		s.news.release()
		return err
	case flag == healthChecksFlag && shared:
		return fmt.Errorf("%s does not accept the flag %s=false, which it needs on the loopback interface (%s): "+
			"clients register made-up addresses, and health checks would probe them on this host's network; "+
			"it printed %q", s.options.Node, flag, l.reason, line)
	}
	return fmt.Errorf("%s does not accept the flag %s, which this scenario needs; it printed %q\n%s",
		s.options.Node, flag, line, system.OtherServerAdvice)
}
