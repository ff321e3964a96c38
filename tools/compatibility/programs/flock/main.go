// Flock is the smoke test of github.com/gofrs/flock.
package main

import (
	"context"
	"fmt"
	"time"

	"github.com/gofrs/flock"

	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func test() {
	a, b, c := flock.New("lock"), flock.New("lock"), flock.New("lock")
	fmt.Println("first:", smoke.Must(a.TryLock()), smoke.Mode("lock"))
	fmt.Println("second:", smoke.Must(b.TryLock()), "shared:", smoke.Must(b.TryRLock()))
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	_, err := b.TryLockContext(ctx, 10*time.Millisecond)
	fmt.Println("polling:", err)

	locked := make(chan error, 1)
	go func() { locked <- b.Lock() }()
	time.Sleep(50 * time.Millisecond)
	fmt.Println("Lock blocks:", len(locked) == 0)
	smoke.Check(a.Unlock())
	fmt.Println("until the first unlocks:", smoke.Receive(locked))
	smoke.Check(b.Unlock())

	fmt.Println("readers:", smoke.Must(a.TryRLock()), smoke.Must(b.TryRLock()), "writer:", smoke.Must(c.TryLock()))
	smoke.Check(a.Close())
	smoke.Check(b.Close())
	fmt.Println("writer, after they close:", smoke.Must(c.TryLock()))
}
