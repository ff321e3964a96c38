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

	"muster/nodes/jackson"
)

// Every parameter of every request is read here, as Tomcat and Spring read it, and not by net/url, which drops whatever
// a semicolon is in.

// read takes the parameters from query and body, that is if a form in the body counts; a connection whose body is too
// large is closed.
func (r *request) read(w http.ResponseWriter, withForm bool) *failure {
	r.values = url.Values{}
	_ = r.take(r.URL.RawQuery, utf8Text) // what has a broken escape is dropped, as Tomcat does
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
		return plain(http.StatusRequestEntityTooLarge, fmt.Sprintf("the body is too large: want at most %d bytes", bodyLimit))
	}
	if err != nil {
		return plain(http.StatusBadRequest, "reading the body: "+err.Error())
	}
	r.body = body
	if !withForm {
		return nil
	}
	return r.readForm(media, body)
}

// readForm takes the parameters of a body that holds a form. Any other body has none.
func (r *request) readForm(contentType string, body []byte) *failure {
	media, _, _ := strings.Cut(contentType, ";")
	_, options, _ := mime.ParseMediaType(contentType) // options that cannot be read are none
	switch strings.ToLower(jackson.Trim(media)) {
	case "application/x-www-form-urlencoded":
		decode := utf8Text
		switch strings.ToLower(options["charset"]) {
		case "iso-8859-1", "latin1":
			decode = latinText
		}
		err := r.take(string(body), decode)
		if err != nil && r.Method != http.MethodPost { // then Spring reads the form, and not Tomcat
			return page(http.StatusInternalServerError, err.Error())
		}
	case "multipart/form-data":
		if err := r.takeParts(body, options["boundary"]); err != nil {
			return r.restFailureOf(err)
		}
	}
	return nil
}

// take takes the parameters of a query or a form. Those without a name do not count; nor do those with a percent sign
// that begins no escape, of which the error names the first.
func (r *request) take(text string, decode func(string) string) (broken error) {
	for pair := range strings.SplitSeq(text, "&") {
		escapedName, escaped, _ := strings.Cut(pair, "=")
		if escapedName == "" {
			continue
		}
		name, err := url.QueryUnescape(escapedName)
		value, wrong := url.QueryUnescape(escaped)
		if err = errors.Join(err, wrong); err == nil {
			r.add(decode(name), decode(value))
		} else if broken == nil {
			//lint:ignore ST1005 as Nacos begins its own
			broken = fmt.Errorf("Param '%s' is illegal, a percent sign in it begins no escape: want %%25", escapedName)
		}
	}
	return broken
}

// add adds a value to a parameter.
func (r *request) add(name, value string) {
	if _, known := r.values[name]; !known {
		r.names = append(r.names, name)
	}
	r.values[name] = append(r.values[name], value)
}

// utf8Text is a text in UTF-8, with a mark for what is none.
func utf8Text(text string) string { return strings.ToValidUTF8(text, "\ufffd") }

// latinText is a text in ISO-8859-1, whose bytes are the first characters of Unicode.
func latinText(text string) string {
	characters := make([]rune, len(text))
	for i := range len(text) {
		characters[i] = rune(text[i])
	}
	return string(characters)
}

// isMultipart reports whether a body is taken for a multipart one, whatever the verb.
func isMultipart(contentType string) bool {
	return strings.HasPrefix(strings.ToLower(contentType), "multipart/")
}

// hasBoundary reports whether a multipart content type says what stands between the parts.
func hasBoundary(contentType string) bool {
	_, options, err := mime.ParseMediaType(contentType)
	return err == nil && options["boundary"] != ""
}

// unparsed is a multipart body that could not be read, in the words of Tomcat (FileUploadException) and Spring
// (MultipartException).
type unparsed struct{ cause error }

func (u unparsed) Error() string {
	return "Failed to parse multipart servlet request; nested exception is org.apache.tomcat.util.http.fileupload.FileUploadException: " + u.cause.Error()
}

// Unwrap gives Tomcat's exception.
func (u unparsed) Unwrap() error { return u.cause }

var errNoBoundary error = unparsed{errors.New("the request was rejected because no multipart boundary was found")}

// takeParts takes the fields of a multipart/form-data body. Files in it are fields like any other.
func (r *request) takeParts(body []byte, boundary string) error {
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
