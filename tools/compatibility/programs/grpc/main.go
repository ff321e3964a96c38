// Grpc is the smoke test of google.golang.org/grpc.
package main

import (
	"context"
	"fmt"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/local"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"

	"programs/internal/serving"
	"programs/internal/serving/web"
	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func serve(listener net.Listener, security credentials.TransportCredentials) (*grpc.Server, *health.Server) {
	server, service := grpc.NewServer(grpc.Creds(security)), health.NewServer()
	healthpb.RegisterHealthServer(server, service)
	go func() { smoke.Check(server.Serve(listener)) }()
	return server, service
}

// dial uses keepalives, for which gRPC sets TCP_USER_TIMEOUT on Linux.
func dial(target string, security credentials.TransportCredentials) healthpb.HealthClient {
	return healthpb.NewHealthClient(smoke.Must(grpc.NewClient(target, grpc.WithTransportCredentials(security),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Minute, Timeout: smoke.Patience}))))
}

func test() {
	ctx, cancel := context.WithTimeout(context.Background(), smoke.Patience)
	defer cancel()
	serverTLS, clientTLS := web.TLS()
	listener, all := serving.Listen(), &healthpb.HealthCheckRequest{}
	server, service := serve(listener, credentials.NewTLS(serverTLS))
	client := dial(listener.Addr().String(), credentials.NewTLS(clientTLS))
	fmt.Println("call:", smoke.Must(client.Check(ctx, all)).Status)
	_, err := client.Check(ctx, &healthpb.HealthCheckRequest{Service: "nothing"})
	fmt.Println("unknown service:", err)

	stream := smoke.Must(client.Watch(ctx, all))
	fmt.Println("stream:", smoke.Must(stream.Recv()).Status)
	service.Shutdown()
	fmt.Println("stream:", smoke.Must(stream.Recv()).Status)
	server.Stop()
	_, err = stream.Recv()
	fmt.Println("server stopped:", status.Code(err))

	server, _ = serve(smoke.Must(net.Listen("tcp", listener.Addr().String())), credentials.NewTLS(serverTLS))
	fmt.Println("reconnected:", smoke.Must(client.Check(ctx, all, grpc.WaitForReady(true))).Status)
	server.GracefulStop()

	serve(smoke.Must(net.Listen("unix", "socket")), local.NewCredentials())
	fmt.Println("Unix socket:", smoke.Must(dial("unix:socket", local.NewCredentials()).Check(ctx, all)).Status)
}
