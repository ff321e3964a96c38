package records

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"muster/model"
)

// Parser decodes the lines of a run in progress. The zero value is ready to use.
type Parser struct {
	parser parser
	line   []byte
}

// maxShared limits the values that a Parser remembers, because a run may last for days.
const maxShared = 1 << 18

// Parse decodes one history line. It returns the same result and error as encoding/json, but records may share their
// Instances, and instances their Metadata.
func (p *Parser) Parse(line string) (model.Record, error) {
	if p.parser.texts == nil || len(p.parser.texts)+len(p.parser.known) > maxShared {
		p.parser = parser{
			texts: map[string]string{}, services: map[string]model.Service{}, known: map[string]model.Instance{},
			lastLists: map[model.Service]*parsedList{},
		}
	}
	p.line = append(p.line[:0], line...)
	return p.parser.parse(p.line)
}

// parser decodes history lines. It reads the layout of model.Record.AppendJSON by hand, because reflection would cost
// more than judging the run. It leaves any other layout, and all errors, to encoding/json.
type parser struct {
	// rest is what is left of the line. It is nil once the line has turned out to have another layout.
	rest []byte
	// list is a buffer for the instances of one record.
	list []model.Instance
	// These maps hold earlier values by their JSON text, so that later records can share them. A nil map turns sharing
	// off.
	texts    map[string]string
	services map[string]model.Service
	known    map[string]model.Instance
	// lastLists holds the last list of each service, which the next one often repeats. It may be nil too.
	lastLists map[model.Service]*parsedList
}

// parsedList is a list of instances with its JSON text, from after its opening bracket.
type parsedList struct {
	text      []byte
	instances []model.Instance
}

func (p *parser) parse(line []byte) (model.Record, error) {
	if r, ok := p.record(line); ok {
		return r, nil
	}
	var r model.Record
	err := json.Unmarshal(line, &r)
	return r, err
}

// record reports false if the line has another layout, or has Settings or Data.
func (p *parser) record(line []byte) (r model.Record, ok bool) {
	p.rest = line
	p.expect(`{`)
	if p.skip(`"t":`) {
		r.T = time.Duration(p.integer())
		p.expect(`,`)
	}
	p.expect(`"client":`)
	r.Client = p.text()
	if p.skip(`,"op":`) {
		r.Op = p.integer()
	}
	if p.skip(`,"repeats":`) {
		r.Repeats = p.integer()
	}
	p.expect(`,"phase":`)
	r.Phase = model.Phase(p.text())
	p.expect(`,"call":`)
	r.Call = model.Call(p.text())
	if p.skip(`,"node":`) {
		r.Node = p.text()
	}
	if p.skip(`,"service":`) {
		r.Service = p.service()
	}
	r.Ephemeral = p.skip(`,"ephemeral":true`)
	if p.skip(`,"instance":`) {
		r.Instance = new(p.instance())
	}
	if p.skip(`,"read":`) {
		r.Read = model.ReadMode(p.text())
	}
	if p.skip(`,"instances":[`) {
		r.Instances = p.listOf(r.Service)
	}
	if p.skip(`,"skipped":[`) {
		r.Skipped = p.instances()
	}
	if p.skip(`,"unchanged":[`) {
		for more := true; more; more = p.skip(`,`) {
			r.Unchanged = append(r.Unchanged, p.service())
		}
		p.expect(`]`)
	}
	if p.skip(`,"filter":{`) {
		r.Filter = p.filter()
	}
	if p.skip(`,"names":[`) {
		for more := true; more; more = p.skip(`,`) {
			r.Names = append(r.Names, p.text())
		}
		p.expect(`]`)
	}
	if p.skip(`,"status":`) {
		r.Status = p.small()
	}
	if p.skip(`,"error":`) {
		r.Error = p.text()
	}
	r.Malformed = p.skip(`,"malformed":true`)
	r.NotRegistered = p.skip(`,"not_registered":true`)
	r.Canceled = p.skip(`,"canceled":true`)
	if p.skip(`,"body":`) {
		r.Body = p.text()
	}
	if p.skip(`,"took_ns":`) {
		r.Took = time.Duration(p.integer())
	}
	return r, string(p.rest) == `}`
}

// listOf is like instances, but returns the service's last list if the text is the same.
func (p *parser) listOf(service model.Service) []model.Instance {
	if p.lastLists == nil {
		return p.instances()
	}
	start := p.rest
	last := p.lastLists[service]
	if last != nil && bytes.HasPrefix(start, last.text) {
		p.rest = start[len(last.text):]
		return last.instances
	}
	instances := p.instances()
	if p.rest == nil {
		return instances
	}
	if last == nil {
		last = &parsedList{}
		p.lastLists[service] = last
	}
	last.text = append(last.text[:0], start[:len(start)-len(p.rest)]...)
	last.instances = instances
	return instances
}

// instances reads a list after its opening bracket. The result is not nil.
func (p *parser) instances() []model.Instance {
	if p.skip(`]`) {
		return []model.Instance{}
	}
	p.list = p.list[:0]
	for more := true; more; more = p.skip(`,`) {
		p.list = append(p.list, p.instance())
	}
	p.expect(`]`)
	return slices.Clip(slices.Clone(p.list))
}

func (p *parser) instance() (i model.Instance) {
	start := p.rest
	// If the brace is part of a string, the text up to it is not a whole object, and so is not found.
	end := bytes.IndexByte(start, '}') + 1
	if end > 1 && start[end-2] == '"' && end < len(start) { // it closes the metadata
		end++
	}
	if known, ok := p.known[string(start[:end])]; ok {
		p.rest = start[end:]
		return known
	}
	p.expect(`{"ip":`)
	i.IP = p.text()
	p.expect(`,"port":`)
	i.Port = p.small()
	p.expect(`,"cluster":`)
	i.Cluster = p.text()
	p.expect(`,"weight":`)
	i.Weight = p.decimal()
	p.expect(`,"healthy":`)
	i.Healthy = p.boolean()
	p.expect(`,"enabled":`)
	i.Enabled = p.boolean()
	p.expect(`,"ephemeral":`)
	i.Ephemeral = p.boolean()
	if p.skip(`,"metadata":{`) {
		i.Metadata = p.pairs()
	}
	p.expect(`}`)
	if p.known != nil && p.rest != nil {
		p.known[string(start[:len(start)-len(p.rest)])] = i
	}
	return i
}

// pairs reads metadata after its opening brace.
func (p *parser) pairs() map[string]string {
	pairs := map[string]string{}
	for more := true; more; more = p.skip(`,`) {
		key := p.text()
		p.expect(`:`)
		pairs[key] = p.text()
	}
	p.expect(`}`)
	return pairs
}

// filter reads a filter after its opening brace.
func (p *parser) filter() (f model.Filter) {
	if p.skip(`"clusters":`) {
		f.Clusters = p.text()
		f.HealthyOnly = p.skip(`,"healthy_only":true`)
	} else {
		f.HealthyOnly = p.skip(`"healthy_only":true`)
	}
	p.expect(`}`)
	return f
}

func (p *parser) service() model.Service {
	text := p.text()
	s, known := p.services[text]
	if known {
		return s
	}
	s, err := model.ParseService(text)
	if err != nil {
		p.rest = nil
	} else if p.services != nil {
		p.services[text] = s
	}
	return s
}

// text reads a string.
func (p *parser) text() string {
	rest, plain := p.rest, true
	if len(rest) == 0 || rest[0] != '"' {
		p.rest = nil
		return ""
	}
	end := 1
	for ; end < len(rest) && rest[end] != '"'; end++ {
		if c := rest[end]; c == '\\' {
			plain, end = false, end+1
		} else if c < ' ' || c >= utf8.RuneSelf {
			plain = false
		}
	}
	if end >= len(rest) {
		p.rest = nil
		return ""
	}
	p.rest = rest[end+1:]
	if known, ok := p.texts[string(rest[1:end])]; ok {
		return known
	}
	raw := string(rest[1:end])
	text := raw
	if !plain {
		var decoded string
		if json.Unmarshal(rest[:end+1], &decoded) != nil {
			p.rest = nil
			return ""
		}
		text = decoded
	}
	if p.texts != nil {
		p.texts[raw] = text
	}
	return text
}

// integer reads a number without a sign or a fraction.
func (p *parser) integer() (n int64) {
	const maxDigits = 18 // more might overflow
	count := p.digits()
	if count == 0 || count > maxDigits || count > 1 && p.rest[0] == '0' {
		p.rest = nil
		return 0
	}
	for _, digit := range p.rest[:count] {
		n = 10*n + int64(digit-'0')
	}
	p.rest = p.rest[count:]
	return n
}

// small is like integer, for a number that fits an int.
func (p *parser) small() int {
	n := p.integer()
	if int64(int(n)) != n {
		p.rest = nil
	}
	return int(n)
}

// decimal reads a number without a sign or an exponent.
func (p *parser) decimal() float64 {
	start := p.rest
	whole := p.integer()
	if !p.skip(`.`) {
		return float64(whole)
	}
	count := p.digits()
	p.rest = p.rest[count:]
	number, err := strconv.ParseFloat(string(start[:len(start)-len(p.rest)]), 64)
	if count == 0 || err != nil {
		p.rest = nil
	}
	return number
}

// digits counts the digits that come next.
func (p *parser) digits() (count int) {
	for count < len(p.rest) && '0' <= p.rest[count] && p.rest[count] <= '9' {
		count++
	}
	return count
}

func (p *parser) boolean() bool {
	if p.skip(`true`) {
		return true
	}
	p.expect(`false`)
	return false
}

// skip reads text if it comes next, and reports whether it did.
func (p *parser) skip(text string) bool {
	if len(p.rest) < len(text) || string(p.rest[:len(text)]) != text {
		return false
	}
	p.rest = p.rest[len(text):]
	return true
}

// expect reads text, which must come next.
func (p *parser) expect(text string) {
	if !p.skip(text) {
		p.rest = nil
	}
}
