package registrytest_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/registries"
	"muster/registries/cluster"
	"muster/registries/registrytest"
)

// phonebook is a minimal driver for a made-up registry: instances under SERVICE/ADDRESS, over
// HTTP. Copy it to start a new driver.
type phonebook struct{}

func (phonebook) Facts() registries.Facts {
	return registries.Facts{
		Name: "phonebook", Versions: []string{"1.0"}, Ports: []int{17001}, Starts: time.Minute, Own: true,
		Promises: registries.Promises{Lease: time.Second, Slack: time.Second, Renewal: time.Second / 3,
			Persistent: true, Agrees: true},
	}
}

// Fetch has nothing to fetch: this test binary is the server. Others call fetch.Go or fetch.Maven.
func (phonebook) Fetch(context.Context, string, string, func(string)) error { return nil }

func (phonebook) Command(_ string, members []registries.Member, self int, _ string) (registries.Command, error) {
	return registries.Command{Arguments: []string{os.Args[0]},
		Environment: []string{listenAt + "=" + members[self].Address(0)}}, nil
}

func (phonebook) Ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	err := registries.AskJSON(ctx, dial, http.MethodGet, "http://"+node.Address(0)+"/anything", "", nil)
	return registries.State{Serves: err == nil}, err
}

func (phonebook) Connect(options registries.Options) (registries.Client, error) {
	return &caller{options: options,
		http: &http.Client{Transport: &http.Transport{
			DialContext: (&net.Dialer{Timeout: options.Timeout}).DialContext,
		}}}, nil
}

// caller is a client of the phonebook.
type caller struct {
	options   registries.Options
	http      *http.Client
	mutex     sync.Mutex
	suspended bool
}

func (c *caller) Register(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	return c.call(ctx, node, http.MethodPut, service, instance.Address(), entry{Instance: instance,
		Lease: c.options.Lease}, nil)
}

func (c *caller) Renew(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	return c.call(ctx, node, http.MethodPost, service, instance.Address(), nil, nil)
}

func (c *caller) Deregister(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	return c.call(ctx, node, http.MethodDelete, service, instance.Address(), nil, nil)
}

func (c *caller) List(ctx context.Context, node int, service model.Service,
	_ model.ReadMode) (instances []model.Instance, err error) {
	return instances, c.call(ctx, node, http.MethodGet, service, "", nil, &instances)
}

func (c *caller) Watch(ctx context.Context, node int, service model.Service, learned func([]model.Instance)) error {
	for last := "unknown"; ; {
		instances, err := c.List(ctx, node, service, model.ReadLocal)
		if err != nil {
			return err
		}
		if now := fmt.Sprint(instances); now != last {
			last = now
			learned(instances)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(20 * time.Millisecond):
		}
	}
}

func (c *caller) Suspend() { c.suspend(true) }
func (c *caller) Resume()  { c.suspend(false) }
func (c *caller) Close()   { c.suspend(true) }

func (c *caller) suspend(suspended bool) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.suspended = suspended
	c.http.CloseIdleConnections()
}

// call returns the errors that the workload relies on: ErrNotDone and ErrNotRegistered.
func (c *caller) call(ctx context.Context, node int, method string, service model.Service, address string, sent,
	got any) error {
	c.mutex.Lock()
	suspended := c.suspended
	c.mutex.Unlock()
	if suspended {
		return registries.ErrNotDone
	}
	body, err := json.Marshal(sent)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, method,
		"http://"+c.options.Nodes[node]+"/"+service.String()+"/"+address, bytes.NewReader(body))
	if err != nil {
		return err
	}
	answer, err := c.http.Do(request)
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	case err != nil:
		return err
	}
	defer answer.Body.Close()
	switch {
	case answer.StatusCode == http.StatusNotFound:
		return registries.ErrNotRegistered
	case got != nil:
		return json.NewDecoder(answer.Body).Decode(got)
	}
	return nil
}

// The rest is the registry itself, which a real driver does not include.

// entry is what is registered.
type entry struct {
	Instance model.Instance
	Lease    time.Duration
	renewed  time.Time
}

// book has entries by their paths.
type book struct {
	mutex   sync.Mutex
	entries map[string]entry
}

func (b *book) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	for path, e := range b.entries {
		if e.Instance.Ephemeral && time.Since(e.renewed) > e.Lease {
			delete(b.entries, path)
		}
	}
	e, there := b.entries[r.URL.Path]
	switch r.Method {
	case http.MethodPut:
		if err := json.NewDecoder(r.Body).Decode(&e); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		e.renewed = time.Now()
		b.entries[r.URL.Path] = e
	case http.MethodPost:
		if !there {
			http.NotFound(w, r)
			return
		}
		e.renewed = time.Now()
		b.entries[r.URL.Path] = e
	case http.MethodDelete:
		delete(b.entries, r.URL.Path)
	default:
		found := []model.Instance{}
		for path, e := range b.entries {
			if strings.HasPrefix(path, r.URL.Path) {
				found = append(found, e.Instance)
			}
		}
		slices.SortFunc(found, func(a, b model.Instance) int { return strings.Compare(a.Address(), b.Address()) })
		_ = json.NewEncoder(w).Encode(found)
	}
}

// listenAt, in the environment, makes a phonebook of this test binary.
const listenAt = "MUSTER_TEST_PHONEBOOK"

func TestMain(m *testing.M) {
	if address := os.Getenv(listenAt); address != "" {
		fmt.Fprintln(os.Stderr, http.ListenAndServe(address, &book{entries: map[string]entry{}}))
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// The example passes the driver checks, on a cluster that is started like any other.
func TestPhonebook(t *testing.T) {
	members, err := cluster.Place(phonebook{}.Facts(), 1, fmt.Sprintf("127.77.%d", os.Getpid()%256))
	require.NoError(t, err)
	started, err := cluster.Start(t.Context(), phonebook{}, "", members)
	require.NoError(t, err)
	registrytest.Holds(t, phonebook{}, []string{members[0].Address(0)}, 2*time.Second)
	require.NoError(t, started.Close())
	_, err = net.DialTimeout("tcp", members[0].Address(0), time.Second)
	require.Error(t, err, "nothing is left behind")
}

// A node that exits during startup is reported with its last output.
func TestANodeThatDoesNotStart(t *testing.T) {
	members, err := cluster.Place(phonebook{}.Facts(), 1, "127.0.78")
	require.NoError(t, err)
	taken, err := net.Listen("tcp", members[0].Address(0))
	require.NoError(t, err)
	defer taken.Close()
	go func() {
		for {
			conn, err := taken.Accept()
			if err != nil {
				return
			}
			conn.Close()
		}
	}()
	_, err = cluster.Start(t.Context(), phonebook{}, "", members)
	require.ErrorContains(t, err, "n1 exited (exit status 1); last output: listen tcp "+members[0].Address(0))
}
