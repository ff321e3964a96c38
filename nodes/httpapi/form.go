package httpapi

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"

	"golang.org/x/text/encoding/charmap"

	"muster/nodes/jackson"
)

// Parameters are parsed as Tomcat and Spring do. url.ParseQuery would drop any that contains a semicolon.

// read parses the query, reads the body and, if withForm is set, parses that too. An oversized body closes the
// connection.
func (r *request) read(w http.ResponseWriter, withForm bool) *failure {
	const usual = 16
	count := min(strings.Count(r.URL.RawQuery, "&")+1, usual)
	r.values, r.names = make(url.Values, count), make([]string, 0, count)
	_ = r.parseQuery(r.URL.RawQuery, utf8Text) // Tomcat drops pairs with a broken escape
	media := r.Header.Get("Content-Type")
	if isMultipart(media) && !hasBoundary(media) {
		return r.restFailureOf(errNoBoundary)
	}
	if r.Body == nil || r.Body == http.NoBody {
		return nil
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, bodyLimit))
	var tooBig *http.MaxBytesError
	if errors.As(err, &tooBig) {
		return plain(http.StatusRequestEntityTooLarge,
			fmt.Sprintf("the body is too large: the limit is %d bytes", bodyLimit))
	}
	if err != nil {
		return badRequest("reading the body: " + err.Error())
	}
	r.body = body
	if !withForm {
		return nil
	}
	return r.readForm(media, body)
}

// readForm parses a body that holds a form, and ignores any other.
func (r *request) readForm(contentType string, body []byte) *failure {
	media, _, _ := strings.Cut(contentType, ";")
	_, options, _ := mime.ParseMediaType(contentType) // malformed options are ignored
	switch strings.ToLower(jackson.Trim(media)) {
	case "application/x-www-form-urlencoded":
		decode := utf8Text
		switch strings.ToLower(options["charset"]) {
		case "iso-8859-1", "latin1":
			decode = latinText
		}
		err := r.parseQuery(string(body), decode)
		if err != nil && r.Method != http.MethodPost { // Spring parses these forms, and is stricter than Tomcat
			return page(http.StatusInternalServerError, err.Error())
		}
	case "multipart/form-data":
		if err := r.parseMultipart(body, options["boundary"]); err != nil {
			return r.restFailureOf(err)
		}
	}
	return nil
}

// parseQuery parses a query or form. It skips pairs without a name or with a broken escape, and returns an error for
// the first broken one.
func (r *request) parseQuery(text string, decode func(string) string) (broken error) {
	for pair := range strings.SplitSeq(text, "&") {
		escapedName, escaped, _ := strings.Cut(pair, "=")
		if escapedName == "" {
			continue
		}
		name, err := url.QueryUnescape(escapedName)
		value, wrong := url.QueryUnescape(escaped)
		if err == nil && wrong == nil {
			r.add(decode(name), decode(value))
		} else if broken == nil {
			//lint:ignore ST1005 as Nacos begins its own
			broken = fmt.Errorf("Param '%s' is illegal, it has an invalid percent escape: write a literal percent "+
				"sign as %%25", escapedName)
		}
	}
	return broken
}

func (r *request) add(name, value string) {
	earlier := r.values[name]
	if earlier == nil {
		r.names = append(r.names, name)
	}
	r.values[name] = append(earlier, value)
}

// utf8Text replaces invalid UTF-8.
func utf8Text(text string) string { return strings.ToValidUTF8(text, "\ufffd") }

// latinText decodes ISO-8859-1.
func latinText(text string) string {
	decoded, _ := charmap.ISO8859_1.NewDecoder().String(text) // every byte is valid
	return decoded
}

func isMultipart(contentType string) bool {
	return strings.HasPrefix(strings.ToLower(contentType), "multipart/")
}

func hasBoundary(contentType string) bool {
	_, options, err := mime.ParseMediaType(contentType)
	return err == nil && options["boundary"] != ""
}

// unparsed is the error for a malformed multipart body (Tomcat: FileUploadException; Spring: MultipartException).
type unparsed struct{ cause error }

func (u unparsed) Error() string {
	return "Failed to parse multipart servlet request; " +
		"nested exception is org.apache.tomcat.util.http.fileupload.FileUploadException: " + u.cause.Error()
}

func (u unparsed) Unwrap() error { return u.cause }

var errNoBoundary error = unparsed{errors.New("the request was rejected because no multipart boundary was found")}

// parseMultipart parses a multipart/form-data body. Files count as ordinary fields.
func (r *request) parseMultipart(body []byte, boundary string) error {
	reader := multipart.NewReader(bytes.NewReader(body), boundary)
	for {
		part, err := reader.NextPart()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("multipart/form-data: %w", err)
		}
		value, err := io.ReadAll(part)
		if err != nil {
			return fmt.Errorf("multipart/form-data, field %q: %w", part.FormName(), err)
		}
		r.add(part.FormName(), string(value))
	}
}
