// Package leading is an adapter by which the second node leads. The variable MISTAKE makes it wrong.
package leading

import (
	"context"
	"os"
	"time"

	"example.com/phonebook/v2/internal/adapter"

	"muster/model"
	"muster/registries"
)

var began = time.Now()

type client struct{ registries.Adapter }

func Connect(o registries.Options) (client, error) {
	plain, err := adapter.Connect(o)
	return client{plain}, err
}

func (c client) Leads(ctx context.Context, node int) (bool, uint64, error) {
	if os.Getenv("MISTAKE") == "panics" && time.Since(began) > time.Second {
		panic("out of tea")
	}
	_, err := c.List(ctx, node, model.Service{Name: "none"}, model.ReadLocal)
	return node == 1, 0, err
}
