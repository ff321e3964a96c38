// Memberlist is the smoke test of github.com/hashicorp/memberlist.
package main

import (
	"fmt"
	"io"
	"slices"

	"github.com/hashicorp/memberlist"

	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func start(name string) *memberlist.Memberlist {
	config := memberlist.DefaultLocalConfig()
	config.Name, config.BindAddr, config.BindPort, config.AdvertisePort = name, "127.0.0.1", 0, 0
	config.SecretKey, config.LogOutput = smoke.Bytes(1, 16), io.Discard
	return smoke.Must(memberlist.Create(config))
}

// agree waits until each of the lists has exactly these members.
func agree(what string, lists ...*memberlist.Memberlist) {
	var names []string
	for _, list := range lists {
		names = append(names, list.LocalNode().Name)
	}
	for _, list := range lists {
		smoke.Await(func() bool {
			var members []string
			for _, member := range list.Members() {
				members = append(members, member.Name)
			}
			slices.Sort(members)
			return slices.Equal(members, names)
		})
	}
	fmt.Println(what, names)
}

func test() {
	a, b, c, d := start("a"), start("b"), start("c"), start("d")
	for _, list := range []*memberlist.Memberlist{b, c, d} {
		fmt.Println("contacted:", smoke.Must(list.Join([]string{a.LocalNode().Address()})))
	}
	agree("joined:", a, b, c, d)
	smoke.Check(d.Leave(smoke.Patience))
	smoke.Check(d.Shutdown())
	agree("one left:", a, b, c)
	smoke.Check(c.Shutdown())
	agree("one failed:", a, b)
}
