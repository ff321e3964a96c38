package access

// API is the part of Nacos's API through which clients reach a cluster. Clients that ask for gRPC use it with every
// value. The zero value means V1.
type API string

// The APIs, in order of preference.
const (
	// V1 is version 1 of the HTTP API.
	V1 API = "v1"
	// V3 is version 3 of the HTTP API, with the routes for clients and for administrators.
	V3 API = "v3"
	// V3Client is version 3 without the routes for administrators, which by default need a login.
	V3Client API = "v3-client"
	// GRPCOnly uses HTTP only to log in.
	GRPCOnly API = "grpc"
)

// IsV3 reports whether HTTP requests must use version 3.
func (a API) IsV3() bool { return a == V3 || a == V3Client }

// Administers reports whether clients can override instances, and manage services and namespaces.
func (a API) Administers() bool { return a != V3Client && a != GRPCOnly }
