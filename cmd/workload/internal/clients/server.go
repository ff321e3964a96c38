package clients

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"sync/atomic"
	"time"

	"muster/cmd/workload/internal/worker"
	"muster/model"
)

// server provides a persistent instance, like a database: it listens, registers once and sends no heartbeats. During an
// outage it stops listening, as if its process had died.
type server struct {
	*worker.Worker
	process  Process
	instance model.Instance
	services []model.Service
	outages  []model.Outage
	listener net.Listener
	// failing is set during an outage in which it still listens.
	failing atomic.Bool
	// hangs is set if it does not answer at all while it is busy.
	hangs bool
}

// joinServers adds the servers, and returns their services if there are any.
func (r *roster) joinServers() []model.Service {
	if r.Load.Servers == 0 {
		return nil
	}
	for i := range r.Load.Servers {
		r.join(fmt.Sprintf("v%d", i+1), i%r.Cluster.Members(), func(w *worker.Worker) (actor, error) {
			return newServer(w, r.Process, i+1), nil
		})
	}
	return r.Services().Probed()
}

func newServer(w *worker.Worker, p Process, number int) *server {
	s := &server{Worker: w, process: p, services: p.Services().Probed(), hangs: number%2 == 0}
	s.instance = model.Instance{Cluster: model.DefaultCluster, Weight: 1, Healthy: true, Enabled: true}
	for _, outage := range p.Load.OutagesInOrder() {
		if outage.Server == number {
			s.outages = append(s.outages, outage)
		}
	}
	return s
}

// work listens, registers, and then goes through the outages.
func (s *server) work(ctx context.Context) {
	if !s.Until(ctx, s.At(s.process.Load.WarmUp)) || !s.start(ctx) || !s.register(ctx) {
		return
	}
	if checker := healthCheckers[s.process.Load.Variety.Probe]; checker != "" {
		s.workChecked(ctx, checker)
		return
	}
	for _, outage := range s.outages {
		if !s.Until(ctx, s.At(outage.From)) {
			return
		}
		s.stop()
		if outage.For == 0 {
			return
		}
		if !s.Until(ctx, s.At(outage.From+outage.For)) || !s.start(ctx) {
			return
		}
	}
}

// start listens, on the previous port if there was one, and records that. It retries while no node is reachable or the
// port is taken. It returns false if ctx ends first.
func (s *server) start(ctx context.Context) bool {
	for !s.listen(ctx) {
		s.MoveOn()
		if !s.Until(ctx, time.Now().Add(worker.RetryDelay)) {
			return false
		}
	}
	return true
}

// listen makes one attempt of start, and reports whether it succeeded.
func (s *server) listen(ctx context.Context) bool {
	listener, err := s.process.listen(ctx, s.Cluster.Nodes[s.Preferred].URL, s.instance.Port)
	if err != nil {
		return false
	}
	s.listener = listener
	at := s.listener.Addr().(*net.TCPAddr)
	s.instance.IP, s.instance.Port = at.IP.String(), at.Port
	go s.accept(s.listener)
	s.recordEvent(model.ServerListens)
	return true
}

// accept accepts connections. It closes them at once, unless health checks use HTTP.
func (s *server) accept(listener net.Listener) {
	for {
		connection, err := listener.Accept()
		if err != nil {
			return
		}
		if s.process.Load.Variety.Probe.OverHTTP() {
			go s.answer(connection)
		} else {
			connection.Close()
		}
	}
}

// stop closes the listener. It records the event first, so that no node can notice before the recorded time.
func (s *server) stop() {
	s.recordEvent(model.ServerGone)
	s.listener.Close()
}

// register registers the instance in each of its services. It returns false if ctx ends first.
func (s *server) register(ctx context.Context) bool {
	for _, service := range s.services {
		if !s.registerIn(ctx, service) {
			return false
		}
	}
	return true
}

// registerIn tries each node in turn until one registers the instance. It returns false if ctx ends first.
func (s *server) registerIn(ctx context.Context, service model.Service) bool {
	instance := s.instance
	operation := model.Record{Call: model.Register, Service: service, Instance: &instance}
	for {
		number := s.NextNumber()
		if s.Ask(ctx, s.Preferred, operation).Outcome == model.OK {
			return true
		}
		if operation.Repeats == 0 {
			operation.Repeats = number
		}
		s.MoveOn()
		if !s.Until(ctx, time.Now().Add(worker.RetryDelay)) {
			return false
		}
	}
}

// recordEvent records a server event for each of its services.
func (s *server) recordEvent(event model.Call) {
	instance := s.instance
	for _, service := range s.services {
		s.Event(model.Record{Call: event, Service: service, Instance: &instance})
	}
}

func (s *server) Close() {
	if s.listener != nil {
		_ = s.listener.Close() // an outage may have closed it
	}
	s.Worker.Close()
}

// listenFor listens on the local address that routes to a node, so that the node can connect back. Port 0 means any
// port.
func listenFor(ctx context.Context, node string, port int) (net.Listener, error) {
	to, err := url.Parse(node)
	if err != nil {
		return nil, err
	}
	connection, err := new(net.Dialer).DialContext(ctx, "tcp", to.Host)
	if err != nil {
		return nil, err
	}
	connection.Close()
	return net.ListenTCP("tcp", &net.TCPAddr{IP: connection.LocalAddr().(*net.TCPAddr).IP, Port: port})
}
