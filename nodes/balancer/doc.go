// Package balancer moves SDK connections between nodes by asking clients to reconnect. It can move one client, all
// above a count, or enough to level the cluster (Nacos: core/service/NacosServerLoaderService and the handlers of
// ServerLoaderInfoRequest and ServerReloadRequest).
//
// It acts only on request, from operators (httpapi) or other members. It must not know what clients registered.
package balancer
