package live

import (
	"context"
	"errors"
	"net"

	"muster/internal/runner/execution"
	"muster/internal/runner/fakeclock"
	"muster/internal/runner/system/fit"
	"muster/registries/leftovers"
)

// InspectHost finds out what this host lacks for live runs, for muster's commands. It creates and removes a small
// network and a disk. loopbackOnly is Options.Loopback.
func InspectHost(ctx context.Context, loopbackOnly bool) (found fit.Host, err error) {
	mark, err := leftovers.New()
	if err != nil {
		return found, err
	}
	defer func() { err = errors.Join(err, mark.Close(), ctx.Err()) }()
	found.LacksFakeTime = fakeclock.FakeTimeLibrary() == ""
	trial := mountDisks(mark.Folder, []string{"disk"})["disk"]
	found.NoMount = trial.reason
	if err := trial.close(); err != nil {
		return found, err
	}
	if found.NoNamespaces = whyLoopback(loopbackOnly); found.NoNamespaces != "" {
		return found, nil
	}
	link := execution.Link{From: "n1", To: "n2"}
	network, err := newNamespaces(ctx, mark.Name, []string{link.From, link.To}, nil, nodePort)
	if err != nil {
		found.NoNamespaces = "they are not permitted here: " + err.Error()
		return found, nil
	}
	if !network.resets(ctx, link) {
		found.NoReset = resetNeeds
	}
	if network.relay, err = network.newRelay(); err != nil {
		found.NoRelay = "packets cannot be relayed here (" + err.Error() + ")"
	}
	return found, network.close()
}

// resets reports whether a connection over a link can be destroyed. ss shows only then whether the kernel can do that.
func (n *namespaces) resets(ctx context.Context, link execution.Link) bool {
	var listener net.Listener
	err := n.within(link.To, func() (err error) {
		listener, err = net.Listen("tcp", n.address(link.To))
		return err
	})
	if err != nil {
		return false
	}
	defer listener.Close()
	connection, err := n.dial(link.From)(ctx, "tcp", n.address(link.To))
	if err != nil {
		return false
	}
	defer connection.Close()
	destroyed, err := n.reset(ctx, []execution.Link{link})
	return err == nil && destroyed > 0
}
