package sim

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model/words"
	"muster/sim/machine"
)

// Question asks programs about their state. The zero value asks nothing.
type Question struct {
	// Stacks names the machines whose goroutines are listed.
	Stacks []string
	// Request is an HTTP request of the form [METHOD ]MACHINE:PORT/PATH[ BODY].
	Request string
}

// Answer is what programs have answered. Notes says what is not part of it, such as the status of a response.
type Answer struct{ Text, Notes string }

// IsEmpty reports whether the question asks nothing.
func (q Question) IsEmpty() bool { return len(q.Stacks) == 0 && q.Request == "" }

// Machines returns the machines that are asked, or an error if the request is invalid.
func (q Question) Machines() ([]string, error) {
	if q.Request == "" {
		return q.Stacks, nil
	}
	request, err := parseRequest(q.Request)
	if err != nil {
		return nil, err
	}
	return append(slices.Clone(q.Stacks), request.URL.Hostname()), nil
}

var requestForm = regexp.MustCompile(`(?s)^(?:([A-Z]+) +)?(?:http://)?([\w-]+:\d+(?:[/?]\S*)?)(?: +(.*))?$`)

func parseRequest(text string) (*http.Request, error) {
	parts := requestForm.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return nil, fmt.Errorf("the request must be [METHOD ]MACHINE:PORT/PATH[ BODY], such as n3:8080/debug/vars; "+
			"got %q", text)
	}
	return http.NewRequest(parts[1], "http://"+parts[2], strings.NewReader(parts[3]))
}

// Ask answers a question in forks of the world, which stays unchanged.
func (w *World) Ask(q Question) (Answer, error) {
	names, err := q.Machines()
	if err != nil {
		return Answer{}, err
	}
	var whole Answer
	for i, name := range names {
		m := w.Machine(name)
		if m == nil {
			return Answer{}, fmt.Errorf("there is no machine %s at %v", name, w.Now())
		}
		if m.process == nil {
			return Answer{}, fmt.Errorf("%s runs no program at %v; its status is %q", name, w.Now(), m.status)
		}
		if !m.begun {
			return Answer{}, fmt.Errorf("the program on %s has not begun at %v; choose a later moment", name, w.Now())
		}
		var a Answer
		if i < len(q.Stacks) {
			a.Text, err = m.Stacks()
		} else {
			a, err = m.request(q.Request)
		}
		if err != nil {
			return Answer{}, err
		}
		if i > 0 {
			whole.Text += "\n"
		}
		whole.Text += w.hide(a.Text)
		whole.Notes += w.hide(a.Notes)
	}
	return whole, nil
}

// requestLasts limits the simulated time of a request.
const requestLasts = 10 * time.Second

var errNoAnswer = errors.New("the time for the request is over")

// request sends a request in a fork. It comes from the machine itself, so that no fault of the network affects it, and
// it reaches a server that listens only on loopback.
func (m *Machine) request(text string) (a Answer, err error) {
	request, err := parseRequest(text)
	if err != nil {
		return a, err
	}
	server, err := m.listenerAt(request.URL.Port())
	if err != nil {
		return a, err
	}
	fork, err := m.world.fork()
	if err != nil {
		return a, err
	}
	defer func() { err = errors.Join(err, fork.Close()) }()
	copied := fork.Machine(m.name)
	copied.preempter.Stop()
	copied.calls = machine.Interceptor{}
	copied.busy = 0
	if err := copied.SetSlowdown(0); err != nil {
		return a, err
	}
	if copied.status == Paused {
		a.Notes = m.name + " is paused; it was resumed for the request, so its overdue timers may have fired\n"
		err = copied.Resume()
	}
	socket, dialErr := copied.Dial(server)
	if err := cmp.Or(err, dialErr); err != nil {
		return a, err
	}
	connection := waitingSocket{socket, fork.Now() + requestLasts}
	var response *http.Response
	if err = request.Write(connection); err == nil {
		response, err = http.ReadResponse(bufio.NewReader(connection), request)
	}
	explain := func(err error) string {
		if copied.process == nil {
			return fmt.Sprintf("its program ended at %v: %s", copied.exit.At,
				m.world.hide(cmp.Or(copied.exit.Reason, fmt.Sprint("exit code ", copied.exit.Code))))
		}
		if connection.isOverdue() {
			return fmt.Sprintf("%v have passed; its stacks may show what the handler waits for", requestLasts)
		}
		return fmt.Sprintf("%s; the port must speak HTTP/1 without TLS", m.world.hide(err.Error()))
	}
	if err != nil {
		return a, fmt.Errorf("%s did not answer: %s", m.name, explain(err))
	}
	a.Notes += fmt.Sprintf("%s answered %s after %v\n", m.name, words.OneLine(response.Status),
		(fork.Now() - m.world.Now()).Round(time.Microsecond))
	body, err := io.ReadAll(response.Body)
	a.Text = string(body)
	if err != nil {
		a.Notes += fmt.Sprintf("the answer is incomplete: %s\n", explain(err))
	}
	return a, nil
}

// listenerAt returns the address at which the program listens on a port.
func (m *Machine) listenerAt(port string) (netip.AddrPort, error) {
	ports := []string{}
	for _, address := range m.listeners() {
		ports = append(ports, strconv.Itoa(int(address.Port())))
		if ports[len(ports)-1] != port {
			continue
		}
		if address.Addr().IsUnspecified() {
			address = netip.AddrPortFrom(m.address, address.Port())
		}
		return address, nil
	}
	return netip.AddrPort{}, fmt.Errorf("%s does not listen on TCP port %s at %v; its ports are: %s",
		m.name, port, m.world.Now(), cmp.Or(strings.Join(ports, ", "), "none"))
}

// waitingSocket runs the world while the socket is not ready, until a deadline.
type waitingSocket struct {
	socket   Socket
	deadline time.Duration
}

func (s waitingSocket) isOverdue() bool { return s.socket.machine.world.Now() >= s.deadline }

func (s waitingSocket) await(isReady func() bool) error {
	w := s.socket.machine.world
	for !isReady() {
		if s.isOverdue() {
			return errNoAnswer
		}
		next, exists := w.Next()
		if !exists {
			next = s.deadline
		}
		if err := w.Run(min(next, s.deadline) - w.Now()); err != nil {
			return err
		}
	}
	return nil
}

func (s waitingSocket) Read(p []byte) (int, error) {
	if err := s.await(s.socket.Readable); err != nil {
		return 0, err
	}
	return s.socket.Read(p)
}

func (s waitingSocket) Write(p []byte) (written int, err error) {
	for written < len(p) && err == nil {
		if err = s.await(s.socket.Writable); err == nil {
			var n int
			n, err = s.socket.Write(p[written:])
			written += n
		}
	}
	return written, err
}
