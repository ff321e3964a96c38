package main

import (
	"bufio"
	"context"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/search/sweep"
	"muster/nodes/loopback"
)

var kills = flag.Int("kills", 100, "how often TestNothingIsLostNorCountedTwice kills somebody")

// The environment variables by which this test's own program becomes a process that the test kills.
const (
	roleVariable    = "MUSTER_TEST_ROLE"
	addressVariable = "MUSTER_TEST_QUEUE"
)

func TestMain(m *testing.M) {
	var err error
	switch role := os.Getenv(roleVariable); role {
	case "":
		os.Exit(m.Run())
	case "queue":
		main()
	case "sweep":
		err = sweepAll(os.Getenv(addressVariable))
	case "worker":
		err = workOnAll(os.Getenv(addressVariable))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

var build = sweep.Build{Hash: "0123", Name: "a test"}

// plan has so little to do that processes are all that it costs.
func plan() sweep.Plan {
	return sweep.Plan{
		Build: build, Groups: [][]sweep.Task{{`{"a":1}`, `{"a":2}`}, {`"<b>"`}}, First: 5, Seeds: 200,
	}
}

// contentOf is a job's result, which is the same for every worker.
func contentOf(j sweep.Job) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%s %d", j.Task, j.Seed)))
}

// sweepAll sweeps the plan and at the end prints each result as it was reported.
func sweepAll(address string) error {
	queue, err := sweep.Connect(address, sweep.Login{})
	if err != nil {
		return err
	}
	defer queue.Close()
	var reported []string
	var givenUp error
	hasty := plan()
	hasty.Silence = time.Second
	err = queue.Sweep(context.Background(), hasty, func(r sweep.Result) bool {
		reported = append(reported, fmt.Sprintf("%s %d %s", r.Task, r.Seed, r.Content))
		if r.GivenUp != "" { // the kills may hit one job ten times; the next sweep runs it
			givenUp = errors.New(r.GivenUp)
		}
		return true
	})
	err = errors.Join(err, givenUp)
	if err != nil {
		return err
	}
	slices.Sort(reported)
	_, err = fmt.Println(strings.Join(reported, "\n"))
	return err
}

// workOnAll takes work until the sweep is over. Before each job it prints a line, and reads one.
func workOnAll(address string) error {
	queue, err := sweep.Connect(address, sweep.Login{})
	if err != nil {
		return err
	}
	defer queue.Close()
	goOn := bufio.NewReader(os.Stdin)
	return queue.Work(context.Background(), sweep.Worker{
		Build: build, Parallel: 1, Wait: time.Hour,
		Do: func(_ context.Context, jobs []sweep.Job, handIn func(int, []byte) error) error {
			for i, job := range jobs {
				fmt.Println(job.Seed)
				if _, err := goOn.ReadString('\n'); err != nil {
					return err
				}
				if err := handIn(i, []byte(contentOf(job))); err != nil {
					return err
				}
			}
			return nil
		},
	})
}

// TestNothingIsLostNorCountedTwice kills workers, the sweep and the queue at random moments, starts them again, and
// expects each result exactly once.
func TestNothingIsLostNorCountedTwice(t *testing.T) {
	var want []string
	for _, group := range plan().Groups {
		for _, task := range group {
			for seed := plan().First; seed < plan().First+uint64(plan().Seeds); seed++ {
				want = append(want, fmt.Sprintf("%s %d %s", task, seed, contentOf(sweep.Job{Task: task, Seed: seed})))
			}
		}
	}
	slices.Sort(want)

	folder := t.TempDir()
	at := must(loopback.Addresses(1))[0] // no other test takes it while the queue is away
	queue, address := startQueue(t, folder, at)
	// Workers wait before each job until it is received here that they have come to it.
	made, over := make(chan struct{}), make(chan string, 1)
	var victims [3]atomic.Pointer[os.Process]
	var all sync.WaitGroup
	defer all.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	for i := range victims {
		role := "worker"
		if i == 0 {
			role = "sweep"
		}
		all.Go(func() {
			for ctx.Err() == nil {
				said, err := runRole(ctx, role, address, &victims[i], made)
				if err == nil && role == "sweep" {
					over <- said
					return
				}
			}
		})
	}

	random := rand.New(rand.NewPCG(1, 2))
	// Moments are counted in jobs begun. Every job is begun at least once, so all of them come.
	moments := random.Perm(len(want))[:*kills]
	killed, begun := 0, -1
	for {
		select {
		case said := <-over:
			require.Equal(t, strings.Join(want, "\n"), said)
			require.Equal(t, *kills, killed)
			return
		case <-made:
			if begun++; !slices.Contains(moments, begun) {
				continue
			}
			killed++
			if whom := random.IntN(len(victims) + 1); whom < len(victims) {
				if victim := victims[whom].Load(); victim != nil { // it may not have been started yet
					victim.Kill()
				}
				continue
			}
			queue.Kill()
			queue.Wait() // a dying process may release its folder before its port
			queue, _ = startQueue(t, folder, at)
		}
	}
}

// runRole runs this test's program in a role to its end and returns what it said.
func runRole(
	ctx context.Context, role, address string, as *atomic.Pointer[os.Process], made chan<- struct{},
) (string, error) {
	command := exec.CommandContext(ctx, os.Args[0])
	command.Env = append(os.Environ(), roleVariable+"="+role, addressVariable+"="+address)
	in, err := command.StdinPipe()
	if err != nil {
		return "", err
	}
	out, err := command.StdoutPipe()
	if err != nil {
		return "", err
	}
	if err := command.Start(); err != nil {
		return "", err
	}
	as.Store(command.Process)
	var lines []string
	for said := bufio.NewScanner(out); said.Scan(); {
		lines = append(lines, said.Text())
		if role == "worker" {
			select {
			case made <- struct{}{}:
				fmt.Fprintln(in)
			case <-ctx.Done():
			}
		}
	}
	return strings.Join(lines, "\n"), command.Wait()
}

// startQueue starts this test's program as the queue that keeps a folder, once nobody else does.
func startQueue(t testing.TB, folder, listen string) (*os.Process, string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), os.Args[0], folder, listen)
	command.Env = append(os.Environ(), roleVariable+"=queue")
	command.Stderr = os.Stderr
	in, err := command.StdinPipe()
	require.NoError(t, err)
	out, err := command.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, command.Start())
	t.Cleanup(func() { command.Wait() })
	fmt.Fprintln(in, "secret")
	address, err := bufio.NewReader(out).ReadString('\n')
	require.NoError(t, err)
	return command.Process, "nats://muster:secret@" + strings.TrimSpace(address)
}
