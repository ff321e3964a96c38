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

// spacesFolder is where iproute2 keeps the network namespaces that have names.
const spacesFolder = "/run/netns/"

// dial opens connections from within a machine's namespace: a socket belongs to the one that its thread is in when it
// is made. It wants numbers for addresses, since names are looked up by other threads.
func (n *namespaces) dial(machine string) registries.Dial {
	return func(ctx context.Context, network, address string) (conn net.Conn, err error) {
		err = n.within(machine, func() error {
			conn, err = new(net.Dialer).DialContext(ctx, network, address)
			return err
		})
		return conn, err
	}
}

// within does something on a thread that is in a machine's network. The thread ends with it, since it is never
// unlocked: nobody else comes to run there.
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
