package main

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"muster/model/run"
	"muster/sim/trace"
)

// The size limits of a summary, a stored body and a decompressed body, in bytes.
const (
	maxSummary  = 160
	maxBody     = 16 << 10
	maxUnpacked = 16 << 20
)

// piece is a message within a flow.
type piece struct {
	// end is the offset after its last byte.
	end int
	// exchange pairs it with its request or answer within the connection.
	exchange                int
	protocol, summary, body string
}

// alone is the exchange of an unpaired piece.
const alone = -1

// protocols each split the two directions of a connection into pieces. Each returns no requests if the connection uses
// another protocol.
var protocols = []func(out, back []byte) (requests, answers []piece){readRaft, readGRPC, readHTTP}

// decode returns the messages of a capture in the order they were sent. Bytes of no known protocol are shown write by
// write.
func decode(capture *trace.Capture) []run.Message {
	var messages []run.Message
	add := func(flow *trace.Flow, pieces []piece, exchanges map[int]int) {
		for _, p := range pieces {
			if p.summary == "" {
				continue
			}
			if p.exchange == alone || exchanges[p.exchange] == 0 {
				exchanges[p.exchange] = len(messages) + 1
			}
			sent, arrived := flow.Times(p.end)
			messages = append(messages, run.Message{
				Sent: sent, Arrived: arrived, From: flow.From, To: flow.To, Exchange: exchanges[p.exchange],
				Protocol: p.protocol, Summary: p.summary, Body: p.body,
			})
		}
	}
	for _, c := range capture.Connections {
		var requests, answers []piece
		for _, read := range protocols {
			if requests, answers = read(c.Out.Bytes, c.Back.Bytes); len(requests) > 0 {
				break
			}
		}
		exchanges := map[int]int{}
		add(&c.Out, append(requests, rest(&c.Out, requests, "TCP")...), exchanges)
		add(&c.Back, append(answers, rest(&c.Back, answers, "TCP")...), exchanges)
	}
	for _, d := range capture.Datagrams {
		add(d, rest(d, nil, "UDP"), map[int]int{})
	}
	slices.SortStableFunc(messages, func(a, b run.Message) int { return cmp.Compare(a.Sent, b.Sent) })
	published := publishers{}
	for i := range messages {
		m := &messages[i]
		m.About = published.about(m.Body)
		m.Summary = printable(strings.Join(strings.Fields(m.Summary), " "), maxSummary)
		m.Body = printable(m.Body, maxBody)
	}
	return messages
}

// rest returns a piece for each write of a flow after the pieces that were understood.
func rest(flow *trace.Flow, understood []piece, protocol string) (pieces []piece) {
	at := 0
	if n := len(understood); n > 0 {
		at = understood[n-1].end
	}
	for _, write := range flow.Sent {
		if write.Bytes > at {
			body := unpacked(flow.Bytes[at:write.Bytes])
			pieces = append(pieces, piece{write.Bytes, alone, protocol, opening(body), body})
			at = write.Bytes
		}
	}
	return pieces
}

// opening summarizes a body of unknown format.
func opening(body string) string {
	line, _, _ := strings.Cut(body, "\r\n")
	return fmt.Sprintf("%d bytes: %.60s", len(body), line)
}

// unpacked returns a body without its gzip compression, if it has one.
func unpacked(body []byte) string {
	if in, err := gzip.NewReader(bytes.NewReader(body)); err == nil {
		if plain, err := io.ReadAll(io.LimitReader(in, maxUnpacked)); err == nil {
			return string(plain)
		}
	}
	return string(body)
}

// printable truncates text and replaces unprintable characters with a dot.
func printable(text string, maximum int) string {
	if len(text) > maximum {
		text = fmt.Sprintf("%s… (%d more bytes)", text[:maximum], len(text)-maximum)
	}
	return strings.Map(func(r rune) rune {
		if r != '\n' && (r == unicode.ReplacementChar || !unicode.IsPrint(r)) {
			return '·'
		}
		return r
	}, strings.ReplaceAll(text, "\r\n", "\n"))
}
