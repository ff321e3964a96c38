package machine

import (
	"bytes"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"muster/sim/network"
)

// Libraries such as gRPC and net/http send all messages from one stack. So a kind of message also has its direction,
// the server's port, and its first words. That needs no knowledge of any protocol:
//
//	POST /nacos/v1/ns/instance?ip=10.1.0.1 HTTP/1.1     send to port 8848 (POST nacos ns instance)
//	..\x1a\x0cPushResponse..                            send from port 9848 (PushResponse)
//	\x00\x00\x00\x21\x01\x03                            send to port 7848

// sendCall is the CallSite.Call of a send that is no message to another machine. That of a message begins with it.
const sendCall = "send"

const (
	// readBytes is how much of a message is searched for words.
	readBytes = 256
	// A message is text if it begins with textBytes printable characters. Its words end with its first line or a query.
	textBytes = 4
	textWords = 5
	// Binary data has short words by chance, and its later words are more often content than type.
	binaryWords        = 3
	shortestBinaryWord = 6
)

// wordForm matches GET, instance and InstanceRequest, but no number or address, and hardly any id.
var wordForm = regexp.MustCompile(`^([A-Z]{1,12}|[A-Za-z][a-z]+([A-Z][a-z]{2,})*)$`)

// wordsOf returns the first words of a message.
func wordsOf(message []byte) (words []string) {
	head := message[:min(len(message), readBytes)]
	limit := binaryWords
	shortest := shortestBinaryWord
	isUnprintable := func(c byte) bool { return c < ' ' || c > '~' }
	if len(head) >= textBytes && !slices.ContainsFunc(head[:textBytes], isUnprintable) {
		limit = textWords
		shortest = 1
		if end := bytes.IndexAny(head, "?\r\n"); end >= 0 {
			head = head[:end]
		}
	}
	for token := range bytes.FieldsFuncSeq(head, separatesWords) {
		if len(words) < limit && len(token) >= shortest && wordForm.Match(token) {
			words = append(words, string(token))
		}
	}
	return words
}

// separatesWords is false for digits and hyphens, so that no part of an id such as "orders-1" counts as a word.
func separatesWords(c rune) bool {
	isLetter := 'a' <= c|0x20 && c|0x20 <= 'z'
	isDigit := '0' <= c && c <= '9'
	return !isLetter && !isDigit && c != '-'
}

// outgoing is the message of a send to another machine.
type outgoing struct {
	network.Route
	// start is its beginning, in the program's memory. It is empty if the call takes it from another descriptor.
	start []byte
}

// kind returns the message's CallSite.Call.
func (m outgoing) kind() string {
	text := fmt.Sprintf("%s to port %d", sendCall, m.ServerPort)
	if m.IsFromServer {
		text = fmt.Sprintf("%s from port %d", sendCall, m.ServerPort)
	} else if m.ServerPort == 0 {
		text = sendCall + " over UDP"
	}
	if words := wordsOf(m.start); len(words) > 0 {
		text += " (" + strings.Join(words, " ") + ")"
	}
	return text
}

// messageOf returns what the named system call is about to send. It reports false if no other machine would get it.
// The call itself reports invalid arguments.
func (p *Process) messageOf(name string, r *request) (m outgoing, leaves bool) {
	d := p.usable(r.int(0))
	var pieces [][]byte
	var e envelope
	switch at := r.at(1); name {
	case "write":
		pieces = p.onePiece(at, r.at(2))
	case "writev":
		pieces, _ = p.pieces(at, r.at(2))
	case "sendto":
		_ = p.addressTo(&e, r.at(4), r.int(5))
		pieces = p.onePiece(at, r.at(2))
	case "sendmsg", "sendmmsg":
		_ = p.addressTo(&e, uint64(p.int64(at+headerName)), int32(p.uint32(at+headerNameSize)))
		pieces, _ = p.pieces(uint64(p.int64(at+headerPieces)), uint64(p.int64(at+headerPieceCount)))
	case "splice":
		d = p.usable(r.int(2))
	}
	if d == nil {
		return m, false
	}
	var to netip.AddrPort
	if e.peer.family != familyNone {
		to, _ = d.destination(e.peer)
	}
	m.start = p.gather(pieces)
	m.Route, leaves = p.kernel.Network.Route(d.socket, to)
	return m, leaves
}

// matchesCall reports whether a CallSite.Call is a pattern, or continues it with further words.
func matchesCall(call, pattern string) bool {
	rest, found := strings.CutPrefix(call, strings.TrimSuffix(pattern, ")"))
	return found && (rest == "" || rest[0] == ' ' || rest[0] == ')')
}
