package linear

import (
	"bytes"
	"fmt"
	"html"
	"regexp"
	"time"

	"github.com/anishathalye/porcupine"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/linearizability"
	"muster/checker/verdict"
	"muster/model/run"
)

// pictureSteps and pictureDeadline (wall time) limit the search behind a picture. The partial result is drawn.
const (
	pictureSteps    = 50_000
	pictureDeadline = 10 * time.Second
)

// unsafe matches characters that do not belong in a file name.
var unsafe = regexp.MustCompile(`[^A-Za-z0-9._-]+`)

// pictureName returns the file that shows a property's violation in a service.
func pictureName(property verdict.Property, service fmt.Stringer) string {
	return run.ViolationPicture(string(property) + "-" + unsafe.ReplaceAllString(service.String(), "_"))
}

// draw writes porcupine's visualization of non-linearizable steps into the run folder, as a self-contained page. It
// returns the file name, or "" if there is no folder.
func draw(in history.Input, name string, steps []step, b *linearizability.Budget) (string, error) {
	if in.Folder == "" {
		return "", nil
	}
	ordered, unknown := setAside(steps)
	origins := map[stepID]string{} // setAside ends an unanswered Update at once
	for _, s := range steps {
		origins[s.id()] = s.origin()
	}
	drawn := operations(ordered)
	for i, s := range ordered {
		drawn[i].Metadata = html.EscapeString(origins[s.id()])
	}
	info := linearizability.PartialOrders(specification(unknown), drawn, b)
	info.AddAnnotations(unknownAnnotations(unknown))
	info.AddAnnotations(faultAnnotations(in, steps))
	var page bytes.Buffer
	if err := porcupine.Visualize(specification(unknown), info, &page); err != nil {
		return "", fmt.Errorf("drawing %s: %w", name, err)
	}
	if err := in.Folder.WriteFile(name, page.Bytes()); err != nil {
		return "", err
	}
	return name, nil
}

// origin says who asked which node, and when.
func (s step) origin() string {
	when := facts.Between(s.invoked, s.returned)
	if s.returned == facts.Never {
		when += " yet" // a picture ends with the wrong list
	}
	return fmt.Sprintf("%s, operation %d at %s, %s", s.client, s.op, s.node, when)
}

// unknownAnnotations marks the moment from which each write of the reserve may take effect, in a row for each instance.
func unknownAnnotations(unknown reserve) (annotations []porcupine.Annotation) {
	for _, u := range unknown.instances {
		for _, w := range u.writes {
			annotations = append(annotations, porcupine.Annotation{
				Tag: u.key.String(), Start: int64(w.invoked), Description: w.describe() + " (no answer yet)",
				Details: w.origin(),
			})
		}
	}
	return annotations
}

// faultAnnotations returns annotations for the faults that overlap the steps.
func faultAnnotations(in history.Input, steps []step) []porcupine.Annotation {
	if len(steps) == 0 {
		return nil
	}
	drawn := facts.Span{From: steps[0].invoked, To: 0}
	for _, s := range steps {
		drawn.From = min(drawn.From, s.invoked)
		if s.returned != facts.Never {
			drawn.To = max(drawn.To, s.returned)
		}
	}
	var annotations []porcupine.Annotation
	for _, s := range in.Plan.Injections {
		ends := s.Until
		if ends == 0 && !s.Ends() {
			ends = drawn.To
		}
		ends = max(ends, s.At)
		if s.Skipped != "" || s.At > drawn.To || ends < drawn.From {
			continue
		}
		annotations = append(annotations, porcupine.Annotation{
			Tag: "faults", Start: int64(max(s.At, drawn.From)), End: int64(min(ends, drawn.To)), Description: s.Text,
			Details: s.Evidence, BackgroundColor: "#f4cccc", TextColor: "#333333",
		})
	}
	return annotations
}
