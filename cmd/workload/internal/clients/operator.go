package clients

import (
	"context"
	"fmt"
	"slices"
	"time"

	"muster/cmd/workload/internal/draw"
	"muster/cmd/workload/internal/worker"
	"muster/model"
	"muster/nodes/client"
)

// ownServices is how many services an operator keeps.
const ownServices = 3

// operator changes the settings of its share of the shared services. It also creates, changes and deletes empty
// services of its own, which have one name in several scopes.
//
// After a write of unknown outcome it never touches that service again, because the write may still arrive.
type operator struct {
	*worker.Worker
	shared shared
	number int
	// managed are the services that it may write. named counts the names that it has used.
	managed []*managed
	named   int
}

type managed struct {
	model.Service
	// own is false for a shared service, which exists through its instances.
	own, created bool
	ephemeral    bool
	// contested is true if all operators try to create it. The winner keeps it until it deletes it.
	contested bool
}

// work writes until the clients stop.
func (o *operator) work(ctx context.Context) {
	for i, service := range o.shared.services {
		// The transient persistent service gets no settings, so that services expire with and without them.
		if i%o.Load.Variety.Operators == o.number-1 && (service.ephemeral || !service.transient) {
			o.managed = append(o.managed, &managed{
				Service: service.Service, created: true, ephemeral: service.ephemeral,
			})
		}
	}
	o.createShared(ctx)
	for range ownServices {
		o.managed = append(o.managed, o.newService())
	}
	contests := 0
	for r := range o.shared.rounds() {
		if !o.Until(ctx, o.At(r.at)) {
			return
		}
		if r.kind == contest {
			contests++
		}
		switch {
		case time.Since(o.At(r.at)) > burstLasts: // a delayed client does not catch up
		case r.kind == contest:
			service := r.service
			service.Name = o.shared.Services().Named(fmt.Sprintf("contested-%d", contests)).Name
			o.managed = append(o.managed, &managed{Service: service, own: true, contested: true})
			o.change(ctx, len(o.managed)-1)
		case o.Random.IntN(o.Load.Variety.Operators) == 0:
			o.change(ctx, o.Random.IntN(len(o.managed)))
		}
	}
}

// createShared creates some of the shared services just before their first instances arrive. It then leaves half of
// those alone, so that no update hides the loss of a creation.
func (o *operator) createShared(ctx context.Context) {
	if !o.Until(ctx, o.At(o.Load.WarmUp-time.Second/2)) {
		return
	}
	for index := len(o.managed) - 1; index >= 0; index-- {
		m := o.managed[index]
		if m.created = m.ephemeral && o.API() == 1 || o.Random.IntN(3) == 0; m.created {
			continue
		}
		o.change(ctx, index)
		if o.Random.IntN(2) == 0 {
			o.managed = slices.DeleteFunc(o.managed, func(other *managed) bool { return other == m })
		}
		m.created = true // if that has failed, its instances create it
	}
}

// newService returns a service that no client has used.
func (o *operator) newService() *managed {
	name := o.shared.Services().Named(fmt.Sprintf("jobs-%d-%d", o.number, o.named/4+1))
	o.named++
	return &managed{Service: o.shared.Services().InScope(name, o.named%4), own: true}
}

// change writes the service o.managed[index].
func (o *operator) change(ctx context.Context, index int) {
	m, route := o.managed[index], client.Only(o.Preferred)
	settings := model.ServiceSettings{
		ProtectThreshold: draw.OneOf(o.Random, 0, 0.25, 0.5, 0.75, 1),
		Metadata:         o.shared.drawMetadata(o.Random, nextVersion(o.Worker)),
	}
	operation := model.Record{Call: model.UpdateService, Service: m.Service, Settings: &settings}
	send := func() client.Answer { return o.HTTP.UpdateService(ctx, route, m.Service, settings) }
	switch {
	case !m.created:
		create := o.HTTP.CreateServiceWith
		if m.ephemeral {
			create = o.HTTP.CreateEphemeralService
		}
		operation.Call = model.CreateService
		send = func() client.Answer { return create(ctx, route, m.Service, settings) }
	case m.contested || m.own && o.Random.IntN(2) == 0:
		operation.Call, operation.Settings = model.DeleteService, nil
		send = func() client.Answer { return o.HTTP.DeleteService(ctx, route, m.Service) }
	}
	complete := o.Invoke(o.Preferred, operation)
	answer := send()
	complete(model.Record{}, answer)
	switch {
	case m.contested && (answer.Outcome != model.OK || m.created):
		o.managed = slices.Delete(o.managed, index, index+1)
	case answer.Outcome == model.OK:
		m.created = operation.Call != model.DeleteService
	case m.own && answer.Status != 0, m.own && answer.Outcome == model.Unknown: // it may have expired
		o.managed[index] = o.newService()
	case answer.Outcome == model.Unknown:
		o.managed = slices.Delete(o.managed, index, index+1)
	}
	if answer.Outcome != model.OK && answer.Status/100 != 4 {
		o.MoveOn()
	}
}
