// Dns is the smoke test of github.com/miekg/dns.
package main

import (
	"errors"
	"fmt"
	"net"
	"syscall"

	"github.com/miekg/dns"

	"programs/internal/serving"
	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

// answer gives one.test one address, and many.test more than fit into a datagram.
func answer(w dns.ResponseWriter, query *dns.Msg) {
	reply, name := new(dns.Msg).SetReply(query), query.Question[0].Name
	for i := range map[string]int{"one.test.": 1, "many.test.": 100}[name] {
		reply.Answer = append(reply.Answer, smoke.Must(dns.NewRR(fmt.Sprintf("%s 60 A 127.0.1.%d", name, i+1))))
	}
	if len(reply.Answer) == 0 {
		reply.Rcode = dns.RcodeNameError
	}
	if _, ok := w.RemoteAddr().(*net.UDPAddr); ok {
		reply.Truncate(dns.MinMsgSize)
	}
	smoke.Check(w.WriteMsg(reply))
}

func test() {
	address := serving.FreeAddress().String()
	for _, network := range []string{"udp", "tcp"} {
		started, served := make(chan error, 1), make(chan error, 1)
		server := &dns.Server{
			Addr: address, Net: network, ReusePort: true, Handler: dns.HandlerFunc(answer),
			NotifyStartedFunc: func() { started <- nil },
		}
		go func() {
			err := server.ListenAndServe()
			started <- err
			served <- err
		}()
		smoke.Check(smoke.Receive(started))

		client := dns.Client{Net: network, Timeout: smoke.Patience}
		ask := func(name string) (*dns.Msg, error) {
			reply, _, err := client.Exchange(new(dns.Msg).SetQuestion(name, dns.TypeA), address)
			return reply, err
		}
		for _, name := range []string{"one.test.", "many.test.", "none.test."} {
			reply := smoke.Must(ask(name))
			fmt.Println(network, name, dns.RcodeToString[reply.Rcode], len(reply.Answer), "truncated:", reply.Truncated,
				reply.Answer[:min(1, len(reply.Answer))])
		}
		smoke.Check(server.Shutdown())
		smoke.Check(smoke.Receive(served))
		_, err := ask("one.test.")
		fmt.Println(network, "refused after the shutdown:", errors.Is(err, syscall.ECONNREFUSED))
	}
}
