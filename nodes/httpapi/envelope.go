package httpapi

import "net/http"

// The error codes of version 2 (Nacos: api/model/v2/ErrorCode).
const (
	codeMissing          = 10000
	codeDenied           = 10001
	codeInvalid          = 20002
	codeMedia            = 20003
	codeUnknown          = 20004
	codeWeight           = 21001
	codeMetadata         = 21002
	codeInstanceUnknown  = 21003
	codeInstance         = 21004
	codeSelector         = 21006
	codeServiceExists    = 21007
	codeServiceUnknown   = 21008
	codeServiceDelete    = 21009
	codeNamespace        = 22000
	codeNamespaceUnknown = 22001
	codeState            = 23000
	codeServer           = 30000
)

var codeNames = map[int]string{
	codeMissing:          "parameter missing",
	codeDenied:           "access denied",
	codeInvalid:          "parameter validate error",
	codeMedia:            "MediaType Error",
	codeUnknown:          "resource not found",
	codeWeight:           "weight error",
	codeMetadata:         "instance metadata error",
	codeInstanceUnknown:  "instance not found",
	codeInstance:         "instance error",
	codeSelector:         "selector error",
	codeServiceExists:    "service already exist",
	codeServiceUnknown:   "service not exist",
	codeServiceDelete:    "service delete failure",
	codeNamespace:        "illegal namespace",
	codeNamespaceUnknown: "namespace not exist",
	codeState:            "illegal state",
	codeServer:           "server error",
}

// envelope wraps most answers of version 2 (Nacos: api/model/v2/Result).
type envelope struct {
	Code    int    `json:"code"`
	Message string `json:"message"`
	Data    any    `json:"data"`
}

func success(data any) envelope { return envelope{Message: "success", Data: data} }

// successJSON wraps encoded JSON in an envelope.
func successJSON(data []byte) rawJSON {
	b := append(make([]byte, 0, len(data)+48), `{"code":0,"message":"success","data":`...)
	return append(append(b, data...), '}')
}

// as sets the error code for version 2.
func (f *failure) as(code int) *failure {
	f.code = code
	return f
}

// bySpring marks a failure as raised before any controller ran. A client that rejects JSON then gets a 400.
func (f *failure) bySpring() *failure {
	f.bare = http.StatusBadRequest
	return f
}

// inResult converts a controller's failure to the format of version 2, and leaves a filter's failure alone. A client
// that rejects JSON gets a 500.
func (f *failure) inResult() *failure {
	if f != nil && f.form == formPlain {
		converted := *f
		converted.form = formResult
		if converted.bare == 0 {
			converted.bare = http.StatusInternalServerError
		}
		return &converted
	}
	return f
}

// restResult is Nacos's envelope of some v1 answers (RestResult).
type restResult struct {
	Code    int     `json:"code"`
	Message *string `json:"message"`
	Data    any     `json:"data"`
}

func result(data any) restResult { return restResult{Code: http.StatusOK, Data: data} }
