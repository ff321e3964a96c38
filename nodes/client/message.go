package client

import (
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// message returns a request in HTTP/1.1, byte for byte as http.Request.Write writes it. It fails if a raw request has
// an invalid method or path.
func (c *Client) message(host string, r request, token string) ([]byte, error) {
	path, query, content, contentType := c.encode(r)
	target := path + "?" + query
	if token != "" { // as in the SDKs; r-nacos does not take it as a bearer token
		target += "&accessToken=" + url.QueryEscape(token)
	}
	if r.raw {
		checked, err := http.NewRequest(r.method, "http://"+host+target, nil)
		if err != nil {
			return nil, err
		}
		target = checked.URL.RequestURI()
	}
	const headerSize = 192 // enough for the usual ones
	message := make([]byte, 0, len(target)+headerSize+len(content))
	add := func(parts ...string) {
		for _, part := range parts {
			message = append(message, part...)
		}
	}
	add(r.method, " ", target, " HTTP/1.1\r\nHost: ", host, "\r\nUser-Agent: ", javaAgent, "\r\n")
	expectsBody := r.method == http.MethodPost || r.method == http.MethodPut || r.method == http.MethodPatch
	if expectsBody || content != "" {
		add("Content-Length: ", strconv.Itoa(len(content)), "\r\n")
	}
	if content != "" {
		add("Content-Type: ", contentType, "\r\n")
	}
	add("\r\n", content)
	return message, nil
}

// encode returns the parts of a request. Parameters go into the query, unless Config.Rewrite asks for a form: Nacos 1.4
// ignores the form of a POST, and a forwarding node fails on the body of a DELETE.
func (c *Client) encode(r request) (path, query, content, contentType string) {
	const form = "application/x-www-form-urlencoded"
	if r.raw {
		path, query, _ = strings.Cut(r.path, "?")
		return "/" + strings.TrimPrefix(path, "/"), query, r.body, form
	}
	path = cmp.Or(r.prefix, apiPrefix) + r.path
	if c.rewrite != nil && r.body == "" {
		if r.parameters = maps.Clone(r.parameters); c.rewrite(r.method, path, r.parameters) {
			return path, "", r.parameters.Encode(), form
		}
	}
	return path, r.parameters.Encode(), r.body, "application/json"
}
