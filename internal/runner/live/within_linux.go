package live

import (
	"context"
	"fmt"
	"net"
	"os"
	"runtime"

	"golang.org/x/sys/unix"

	"muster/registries"
)

// spacesFolder is where iproute2 keeps named network namespaces.
const spacesFolder = "/run/netns/"

// dial returns a dialer that connects from a machine's namespace. A socket belongs to the namespace of the thread that
// creates it. Addresses must be numeric, since other threads resolve names.
func (n *namespaces) dial(machine string) registries.Dial {
	return func(ctx context.Context, network, address string) (conn net.Conn, err error) {
		err = n.within(machine, func() error {
			conn, err = new(net.Dialer).DialContext(ctx, network, address)
			return err
		})
		return conn, err
	}
}

// within calls do on a thread in a machine's network namespace. The thread stays locked, so it exits afterwards and
// runs no other goroutine.
func (n *namespaces) within(machine string, do func() error) (err error) {
	space, err := os.Open(spacesFolder + n.space(machine))
	if err != nil {
		return err
	}
	defer space.Close()
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread()
		if err = unix.Setns(int(space.Fd()), unix.CLONE_NEWNET); err != nil {
			err = fmt.Errorf("enter the network of %s: %w", machine, err)
			return
		}
		err = do()
	}()
	<-done
	return err
}
