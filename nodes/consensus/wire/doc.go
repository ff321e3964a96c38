// Package wire implements raft.Transport over TCP.
//
// Like hashicorp/raft's NetworkTransport, it sends one request at a time per connection. It has its own encoding
// (message.go): MessagePack by reflection cost loaded nodes a tenth of their CPU time and half a megabyte of buffers
// per connection. Both ends first send their protocol version and disconnect with a clear error if the versions differ.
//
// [Transport.Ask] carries other requests, such as commands forwarded to the leader. Over gRPC these requests cost three
// loaded nodes a tenth more CPU time.
//
// Input is untrusted. A message takes memory only as its bytes arrive, and Config.Admit sees it before Raft does.
//
// Package consensus supplies the connections and decides whom to trust. This package must not know about members,
// commands or leaders.
package wire
