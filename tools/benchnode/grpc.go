package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/anypb"

	"muster/model"
	"muster/nodes/rpc"
	"muster/nodes/sdkclient"
)

// setupTime is how long a node has to set up a connection.
const setupTime = 30 * time.Second

// grpcConn is an SDK connection after its setup.
type grpcConn struct{ *grpc.ClientConn }

// dialGRPC connects and sets up a connection. pushed, if not nil, receives each push on one goroutine.
func dialGRPC(ctx context.Context, address string, pushed func([]byte)) (*grpcConn, error) {
	at, err := rpc.Offset(address, rpc.SDKOffset)
	if err != nil {
		return nil, err
	}
	transport, err := sdkclient.DialOnce(at, new(net.Dialer).DialContext,
		grpc.WithDefaultCallOptions(grpc.ForceCodecV2(rpc.NewCodec())))
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	c := &grpcConn{transport}
	if err := c.setUp(ctx, pushed); err != nil {
		c.Close()
		return nil, fmt.Errorf("set up a connection: %w", err)
	}
	return c, nil
}

// setUp sets up the connection. From then on, the node's requests are answered.
func (c *grpcConn) setUp(ctx context.Context, pushed func([]byte)) error {
	stream, err := sdkclient.OpenStream(c.ClientConn)
	if err != nil {
		return err
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		// If the stream ends, the row fails at its next request or push.
		_ = stream.Listen(func(in *rpc.Payload) {
			name, body := in.GetMetadata().GetType(), in.GetBody().GetValue()
			if name == "NotifySubscriberRequest" && pushed != nil {
				pushed(body)
			}
			if name != "SetupAckRequest" {
				_ = stream.Send(payload(strings.TrimSuffix(name, "Request")+"Response",
					map[string]any{"requestId": requestID(body), "resultCode": rpc.ResultSuccess, "success": true}))
			}
		})
	}()
	if err := stream.Send(payload("ConnectionSetupRequest", map[string]any{
		"clientVersion": "Nacos-Go-Client:v2.3.2", "labels": map[string]string{"source": "sdk", "module": "naming"},
		"abilityTable": map[string]bool{},
	})); err != nil {
		return err
	}
	return stream.AwaitSetup(ctx, true, setupTime, ended)
}

// requestID extracts a request's id without parsing the instance list after it. The benchmark shares the CPU with the
// node.
func requestID(body []byte) string {
	_, rest, _ := bytes.Cut(body, []byte(`"requestId":"`))
	id, _, _ := bytes.Cut(rest, []byte(`"`))
	return string(id)
}

func payload(name string, message map[string]any) *rpc.Payload {
	body, _ := json.Marshal(message) // it holds only strings, integers and booleans
	return &rpc.Payload{Metadata: &rpc.Metadata{Type: name, ClientIp: "127.0.0.1"}, Body: &anypb.Any{Value: body}}
}

// succeeded is the prefix of a successful response.
var succeeded = fmt.Appendf(nil, `{"resultCode":%d,`, rpc.ResultSuccess)

// ask sends a request and returns the body of a successful response.
func (c *grpcConn) ask(ctx context.Context, name string, message map[string]any) ([]byte, error) {
	out := new(rpc.Payload)
	if err := c.Invoke(ctx, sdkclient.RequestMethod, payload(name, message), out); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	body := out.GetBody().GetValue()
	if !bytes.HasPrefix(body, succeeded) { // see requestID
		return nil, fmt.Errorf("%s: %s: %s", name, out.GetMetadata().GetType(), body)
	}
	return body, nil
}

// named returns the request fields that identify a service.
func named(service model.Service) map[string]any {
	return map[string]any{
		"module": "naming", "namespace": service.Namespace, "serviceName": service.Name, "groupName": service.Group,
	}
}

func (c *grpcConn) register(ctx context.Context, service model.Service, i model.Instance) error {
	request := named(service)
	request["type"], request["instance"] = "registerInstance", described(service, i)
	_, err := c.ask(ctx, "InstanceRequest", request)
	return err
}

// registerBatch registers count ephemeral instances, numbered from first, as one batch.
func (c *grpcConn) registerBatch(ctx context.Context, service model.Service, first, count int) error {
	var instances []map[string]any
	for i := range count {
		_, instance := instanceOf(first+i, services, true)
		one := described(service, instance)
		one["serviceName"] = service.Name // in a batch without the group
		instances = append(instances, one)
	}
	request := named(service)
	request["type"], request["instances"] = "batchRegisterInstance", instances
	_, err := c.ask(ctx, "BatchInstanceRequest", request)
	return err
}

// batchService returns the numbered service for batches.
func batchService(number int) model.Service {
	return model.Service{
		Namespace: model.DefaultNamespace, Group: model.DefaultGroup, Name: fmt.Sprintf("batch-%03d", number),
	}
}

// described returns an instance as SDKs send it.
func described(service model.Service, i model.Instance) map[string]any {
	return map[string]any{"ip": i.IP, "port": i.Port, "weight": 1, "healthy": true, "enabled": true, "ephemeral": true,
		"clusterName": model.DefaultCluster, "serviceName": service.GroupedName(), "metadata": map[string]string{}}
}

func (c *grpcConn) query(ctx context.Context, service model.Service) ([]byte, error) {
	request := named(service)
	request["cluster"], request["healthyOnly"] = "", false
	return c.ask(ctx, "ServiceQueryRequest", request)
}

// subscribe asks for pushes of the service's changes.
func (c *grpcConn) subscribe(ctx context.Context, service model.Service) error {
	request := named(service)
	request["subscribe"], request["clusters"] = true, ""
	_, err := c.ask(ctx, "SubscribeServiceRequest", request)
	return err
}
