package rpc

import "fmt"

// Request is embedded in every client request (Nacos: Request). Its fields are unused, since the payload carries
// headers too, but a request with the wrong JSON types in them is refused.
type Request struct {
	RequestID string            `json:"requestId,omitempty"`
	Headers   map[string]string `json:"headers,omitempty"`
}

// Result is embedded in every response (Nacos: Response).
type Result struct {
	ResultCode int    `json:"resultCode"`
	ErrorCode  int    `json:"errorCode"`
	Message    string `json:"message,omitempty"`
	RequestID  string `json:"requestId,omitempty"`
	Success    bool   `json:"success"`
}

// Response is a pointer to a struct that embeds Result.
type Response interface{ result() Result }

func (r Result) result() Result { return r }

// The values of Result.ResultCode (Nacos: ResponseCode).
const (
	ResultSuccess = 200
	ResultFail    = 500
)

// OK returns a successful Result.
func OK() Result { return Result{ResultCode: ResultSuccess, Success: true} }

// Codes of errors (Nacos: NacosException).
const (
	// CodeStarting means that the server is not ready yet.
	CodeStarting = 300
	// CodeUnregistered means that the caller's connection was not set up.
	CodeUnregistered = 301
	// CodeNoHandler means that the server knows no such request.
	CodeNoHandler = 302
	// CodeInvalid means that the request is wrong.
	CodeInvalid = 400
	// CodeForbidden means that the caller may not do that.
	CodeForbidden = 403
	// CodeServer means that the server failed.
	CodeServer = 500
	// CodeUnreadable means that the body could not be read.
	CodeUnreadable = 502
	// CodeFull means that the request exceeds a limit (Nacos: OVER_THRESHOLD).
	CodeFull = 503
)

// ErrorResponse answers a request that failed.
type ErrorResponse struct{ Result }

// Error is a failure with an error code. A handler returns it to choose the code, and a caller receives it from the
// peer.
type Error struct {
	Code    int
	Message string
}

func (e *Error) Error() string { return fmt.Sprintf("error %d: %s", e.Code, e.Message) }

// ServerCheckRequest asks whether the server is up and which connection this is.
type ServerCheckRequest struct{ Request }

// ServerCheckResponse is the response to a ServerCheckRequest.
type ServerCheckResponse struct {
	Result
	ConnectionID string `json:"connectionId"`
	// SupportAbilityNegotiation is true in servers that send their abilities when a connection is set up (2.4 and
	// later).
	SupportAbilityNegotiation bool `json:"supportAbilityNegotiation"`
}

// HealthCheckRequest keeps a connection alive.
type HealthCheckRequest struct{ Request }

// HealthCheckResponse is the response to a HealthCheckRequest.
type HealthCheckResponse struct{ Result }

// Ask is embedded in every request from server to client (Nacos: ServerRequest).
type Ask struct {
	Headers   struct{} `json:"headers"`
	RequestID string   `json:"requestId,omitempty"`
	Module    string   `json:"module"`
}

// NewAsk returns an Ask. module is "internal" or "naming".
func NewAsk(requestID, module string) Ask { return Ask{RequestID: requestID, Module: module} }

// ConnectionSetupRequest is a client's first message on its stream.
type ConnectionSetupRequest struct {
	Request
	ClientVersion *string           `json:"clientVersion"`
	Tenant        string            `json:"tenant,omitempty"`
	Labels        map[string]string `json:"labels"`
	// AbilityTable is nil for clients that do not negotiate abilities.
	AbilityTable map[string]bool `json:"abilityTable"`
}

// SetupAckRequest sends the server's abilities to a client that negotiates them.
type SetupAckRequest struct {
	Ask
	AbilityTable map[string]bool `json:"abilityTable"`
}

// ClientDetectionRequest probes whether a client is alive.
type ClientDetectionRequest struct{ Ask }

// ConnectResetRequest asks a client to connect to another node: the one named, or any if none is.
type ConnectResetRequest struct {
	Ask
	ServerIP     string `json:"serverIp,omitempty"`
	ServerPort   string `json:"serverPort,omitempty"`
	ConnectionID string `json:"connectionId,omitempty"`
}
