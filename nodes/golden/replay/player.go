// Package replay records exchanges with a cluster, and compares a cluster's answers with the recordings of package
// golden.
package replay

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"muster/model/api"
	"muster/nodes/client/login"
	"muster/nodes/golden"
)

// pause is how long to wait before a request is repeated.
const pause = 100 * time.Millisecond

// Player replays recordings. Create it with NewPlayer.
type Player struct {
	// Sends, if not nil, is called concurrently before each step. run is the attempt's value of ${run}.
	Sends func(run string, step api.Step)

	nodes    []string
	here     string
	rewriter rewriter
	client   *http.Client
	session  *login.Session
}

// NewPlayer returns a player for the members' HTTP addresses, "ip:port". Their gRPC ports are 1000 higher. With fewer
// than three nodes, node numbers wrap around.
func NewPlayer(nodes []string) (*Player, error) {
	if len(nodes) == 0 {
		return nil, errors.New("no nodes given; the recordings need the ip:port addresses of three nodes")
	}
	// Members assign responsibility by their sorted addresses.
	p := &Player{nodes: slices.Sorted(slices.Values(nodes)), client: &http.Client{
		Transport:     &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: 64},
		Timeout:       callTime,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	var err error
	if p.here, err = addressTowards(nodes[0]); err != nil {
		return nil, err
	}
	p.rewriter, err = newRewriter(p)
	return p, err
}

// LogIn makes the player add a session's token to requests without credentials.
func (p *Player) LogIn(session *login.Session) { p.session = session }

func (p *Player) token() (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTime)
	defer cancel()
	return p.session.Token(ctx)
}

// node returns the address of a recorded node number, which counts from 0.
func (p *Player) node(number int) string { return p.nodes[number%len(p.nodes)] }

// attempt is the state of one replay.
type attempt struct {
	player      *Player
	names       names
	connections map[string]*connection
	sockets     map[string]*udpSocket
	// stepped is when the last step ended.
	stepped time.Time
}

func (p *Player) newAttempt() *attempt {
	return &attempt{
		player: p, names: p.newNames(), stepped: time.Now(),
		connections: map[string]*connection{}, sockets: map[string]*udpSocket{},
	}
}

// Play replays a case once and returns how the answers differ from the recorded ones.
func (p *Player) Play(c golden.Case) []golden.Difference {
	run := p.newAttempt()
	defer run.end()
	var found []golden.Difference
	for number, recorded := range c.Steps {
		raw := []byte(p.rewriter.in(string(recorded)))
		s, err := run.names.read(raw)
		if err != nil {
			return append(found, failed(err)...)
		}
		if p.Sends != nil {
			p.Sends(run.names["run"], s.Step)
		}
		what, differences := run.step(s, raw)
		run.stepped = time.Now()
		for _, d := range differences {
			d.Step, d.Text = number, fmt.Sprintf("step %d %s: %s", number, what, d.Text)
			found = append(found, d)
		}
	}
	return found
}

func (p *attempt) end() {
	for _, c := range p.connections {
		c.close()
	}
	for _, socket := range p.sockets {
		_ = socket.Close() // it may be closed already
	}
}

// step runs one step. what describes it for messages.
func (p *attempt) step(s step, raw []byte) (what string, differences []golden.Difference) {
	switch {
	case s.UDP != "":
		return p.datagramStep(s)
	case s.Wait > 0:
		time.Sleep(milliseconds(s.Wait))
		return "wait", nil
	case s.Request != nil:
		return s.Request.Method + " " + s.Request.Path, s.repeat(func() []golden.Difference { return p.ask(s) })
	case s.Open != nil:
		return s.Connection + " open", p.open(s, raw)
	}
	c := p.connections[s.Connection]
	if c == nil {
		return s.Connection, differ("no earlier step opened this connection")
	}
	switch {
	case s.Call != nil:
		return s.Connection + " " + s.Call.Type, s.repeat(func() []golden.Difference { return c.call(s) })
	case s.Send != nil:
		return s.Connection + " send " + s.Send.Type, failed(c.send(*s.Send))
	case s.Push != nil:
		return s.Connection + " push " + s.Push.Type, p.push(c, s)
	case s.Quiet > 0:
		return s.Connection + " quiet", c.quiet(milliseconds(s.Quiet))
	case s.Ended != nil:
		return s.Connection + " ended", c.ended(*s.Ended, milliseconds(s.Until))
	case string(s.Close) == "true":
		c.close()
	case string(s.Close) == `"half"`:
		return s.Connection + " close", failed(c.halfClose())
	case string(s.Close) == `"abort"`:
		return s.Connection + " close", failed(c.abort())
	default:
		return s.Connection, failed(errors.New("unknown kind of step"))
	}
	return s.Connection + " close", nil
}

// repeat tries until nothing differs or the step's time is over.
func (s step) repeat(try func() []golden.Difference) []golden.Difference {
	deadline := time.Now().Add(milliseconds(s.Until))
	for {
		differences := try()
		if len(differences) == 0 || !time.Now().Before(deadline) {
			return differences
		}
		time.Sleep(pause)
	}
}

func milliseconds(n int) time.Duration { return time.Duration(n) * time.Millisecond }
