package main

import (
	"context"
	"net"
	"net/url"
	"sync/atomic"
	"time"

	"muster/model"
)

// server provides a persistent instance, like a database: it listens, registers once and sends no heartbeats. During an
// outage it stops listening, as if its process had died.
type server struct {
	*worker
	process  process
	instance model.Instance
	services []model.Service
	outages  []model.Outage
	listener net.Listener
	// failing is set during an outage in which it still listens.
	failing atomic.Bool
	// hangs is set if it does not answer at all while it is busy.
	hangs bool
}

func newServer(w *worker, p process, number int) *server {
	s := &server{worker: w, process: p, services: p.probed(), hangs: number%2 == 0}
	s.instance = model.Instance{Cluster: model.DefaultCluster, Weight: 1, Healthy: true, Enabled: true}
	for _, outage := range p.load.OutagesInOrder() {
		if outage.Server == number {
			s.outages = append(s.outages, outage)
		}
	}
	return s
}

// work listens, registers, and then goes through the outages.
func (s *server) work(ctx context.Context) {
	if !s.until(ctx, s.at(s.process.load.WarmUp)) || !s.start(ctx) || !s.register(ctx) {
		return
	}
	if checker := healthCheckers[s.process.load.Variety.Probe]; checker != "" {
		s.workChecked(ctx, checker)
		return
	}
	for _, outage := range s.outages {
		if !s.until(ctx, s.at(outage.From)) {
			return
		}
		s.stop()
		if outage.For == 0 {
			return
		}
		if !s.until(ctx, s.at(outage.From+outage.For)) || !s.start(ctx) {
			return
		}
	}
}

// start listens, on the previous port if there was one, and records that. It retries while no node is reachable or the
// port is taken. It returns false if ctx ends first.
func (s *server) start(ctx context.Context) bool {
	for {
		node := s.process.nodes[s.preferred]
		listener, err := s.process.listen(ctx, node.URL, s.instance.Port)
		if err == nil {
			s.listener = listener
			break
		}
		s.moveOn()
		if !s.until(ctx, time.Now().Add(retryDelay)) {
			return false
		}
	}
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
		if s.process.load.Variety.Probe.OverHTTP() {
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
		number := s.number()
		if s.ask(ctx, s.preferred, operation).Outcome == model.OK {
			return true
		}
		if operation.Repeats == 0 {
			operation.Repeats = number
		}
		s.moveOn()
		if !s.until(ctx, time.Now().Add(retryDelay)) {
			return false
		}
	}
}

// recordEvent records a server event for each of its services.
func (s *server) recordEvent(event model.Call) {
	instance := s.instance
	for _, service := range s.services {
		s.history.print(model.Record{
			Client: s.name, Phase: model.Event, Call: event, Service: service, Instance: &instance,
		})
	}
}

func (s *server) close() {
	if s.listener != nil {
		_ = s.listener.Close() // an outage may have closed it
	}
	s.worker.close()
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
