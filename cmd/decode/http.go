package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"
)

// readHTTP reads HTTP/1. A request's parameters, from its address and from a form, are shown as one JSON object.
func readHTTP(out, back []byte) (requests, answers []piece) {
	var asked []*http.Request
	requests = httpPieces(out, func(in *bufio.Reader) (summary, body string, err error) {
		request, err := http.ReadRequest(in)
		if err != nil {
			return "", "", err
		}
		asked = append(asked, request)
		content, err := io.ReadAll(request.Body)
		query := request.URL.RawQuery
		if strings.HasPrefix(request.Header.Get("Content-Type"), "application/x-www-form-urlencoded") {
			query, content = query+"&"+string(content), nil
		}
		return request.Method + " " + request.URL.Path, parameters(query) + "\n" + unpacked(content), err
	})
	answers = httpPieces(back, func(in *bufio.Reader) (summary, body string, err error) {
		if len(asked) == 0 {
			return "", "", io.EOF
		}
		response, err := http.ReadResponse(in, asked[0])
		if err != nil {
			return "", "", err
		}
		asked = asked[1:]
		content, err := io.ReadAll(response.Body)
		return response.Status, unpacked(content), err
	})
	return requests, answers
}

// httpPieces reads messages up to the first incomplete one.
func httpPieces(stream []byte, next func(*bufio.Reader) (summary, body string, err error)) (pieces []piece) {
	left := bytes.NewReader(stream)
	in := bufio.NewReader(left)
	for {
		summary, body, err := next(in)
		if err != nil {
			return pieces
		}
		end := len(stream) - left.Len() - in.Buffered()
		pieces = append(pieces, piece{end, len(pieces), "HTTP", summary, strings.TrimSpace(body)})
	}
}

func parameters(query string) string {
	values, err := url.ParseQuery(query)
	if err != nil || len(values) == 0 {
		return strings.Trim(query, "&")
	}
	flat := map[string]string{}
	for name, all := range values {
		flat[name] = strings.Join(all, ",")
	}
	text, _ := json.Marshal(flat) // strings never fail
	return string(text)
}
