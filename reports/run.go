package reports

import (
	"cmp"
	"context"
	"fmt"
	"html/template"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/plots"
)

// WriteRun writes report.html and plots/*.svg into a run folder. The page names missing optional files. It fails if the
// folder is damaged. If ctx ends while it reads or draws, it returns at once and writes nothing.
func WriteRun(ctx context.Context, folder run.Folder) error {
	s, err := checker.Interruptibly(ctx, func() (*shownRun, error) { return readShownRun(ctx, folder) })
	if err != nil {
		return err
	}
	return s.write(ctx)
}

// WriteRunOf is like WriteRun for a folder that the checkers have just read. It does not read those files again.
func WriteRunOf(ctx context.Context, in checker.Input) error {
	result, err := ReadResult(in.Folder)
	if err != nil {
		return err
	}
	s := &shownRun{Result: result, plan: in.Plan, history: in.History, events: in.Events, delays: in.Delays}
	if err := s.complete(); err != nil {
		return err
	}
	return s.write(ctx)
}

// write writes the report and its pictures into the run's folder.
func (s *shownRun) write(ctx context.Context) error {
	r, err := checker.Interruptibly(ctx, func() (report, error) { return s.report(ctx, false) })
	if err != nil {
		return err
	}
	if err := writePictures(ctx, s.Folder, r.pictures); err != nil {
		return err
	}
	if err := s.Folder.WriteFile(run.ReportFile, r.text); err != nil {
		return fmt.Errorf("writing the report: %w", err)
	}
	return s.writeFurtherFailures(ctx)
}

// report is a run's page, and the pictures that it links to.
type report struct {
	text     []byte
	pictures []shownPicture
}

// report renders the page of any kind of run. A served page only gains the controls that need the server.
func (s *shownRun) report(ctx context.Context, isServed bool) (report, error) {
	if s.isPassedFamily() {
		shown := s.showFamily()
		shown.Served = isServed
		text, err := page("family.html", shown)
		return report{text: text}, err
	}
	shown, err := s.page()
	if err != nil {
		return report{}, err
	}
	shown.Served = isServed
	text, err := s.render(ctx, shown)
	return report{text, append([]shownPicture{{Picture: shown.Overviews[0].Picture}}, shown.Pictures...)}, err
}

// writePictures writes plots/*.svg into a folder.
func writePictures(ctx context.Context, folder run.Folder, pictures []shownPicture) error {
	for _, picture := range pictures {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := folder.WriteFile(filepath.Join(run.PlotsFolder, picture.Name+".svg"), picture.SVG); err != nil {
			return fmt.Errorf("writing picture %s: %w", picture.Name, err)
		}
	}
	return nil
}

// runPage is what the template run.html shows.
type runPage struct {
	Brief           shownBrief
	Run             run.Run
	Claim           string
	Subject         string
	Headline, Mood  string
	Explanation     *shownExplanation
	Family          *familyPage
	Overviews       []shownOverview // wide, then narrow
	Addresses       map[string]string
	Verdicts        []shownVerdict
	HasObjectives   bool
	Pictures        []shownPicture
	Violations      []violation
	Injections      []shownInjection
	Delays          shownDelays
	Members, Events []shownEvent
	EventsLeftOut   int
	Identity        []pair
	Options         []pair
	Untold          []string
	Omitted         []string
	// AllPhases is the command that tries all phases, if the run has had only one.
	AllPhases string
	Length    time.Duration
	// Applications is nil if the run has none.
	Applications *shownApplications
	// KeyValue is set if the page must speak of keys and values instead of services and instances.
	KeyValue bool
	// Served is set if muster serve shows the page.
	Served bool
}

// NextSeed returns the seed that a served page suggests for a fork.
func (p runPage) NextSeed() uint64 { return p.Run.Seed + 1 }

// SampleRequest returns the form of a request to the first machine, for a served page.
func (p runPage) SampleRequest() string {
	if len(p.Run.Machines) == 0 {
		return ""
	}
	first := p.Run.Machines[0]
	_, port, _ := strings.Cut(first.Address, ":")
	return first.Name + ":" + cmp.Or(port, "PORT") + "/path"
}

type pair struct{ Name, Value string }

type shownVerdict struct {
	verdict.Verdict
	Evidence []shownEvidence
	// Stacks is the evidence about the blocked goroutines of applications. It is not in Evidence.
	Stacks []verdict.Evidence
	// Routine is set if one line is enough.
	Routine bool
}

// shownEvidence is a piece of evidence, and the mark in a picture that it links to; Mark is 0 where it has none.
type shownEvidence struct {
	verdict.Evidence
	Property verdict.Property
	Clock    string
	Mark     int
	// Where names operation, node and service, as far as they are known.
	Where string
}

type shownPicture struct {
	plots.Picture
	Marks []shownMark
}

// shownMark is a line over a picture at the time of a piece of evidence.
type shownMark struct {
	Number int
	Text   string
	Mood   string
	Style  template.CSS
}

type shownInjection struct {
	run.Injection
	Until string
}

func (s *shownRun) page() (runPage, error) {
	p := runPage{
		Run: s.Run, Length: s.timeline.Lasted, Identity: s.identity(),
		Options: pairs(s.Run.Options), Subject: s.subject().Value,
		Addresses: s.addresses(), KeyValue: s.keyValue(), Applications: s.showApplications(),
	}
	p.HasObjectives = s.hasObjectives()
	p.Headline, p.Mood = headline(s.Result)
	p.Brief = s.showBrief()
	p.Family = s.showFamily()
	p.Overviews = []shownOverview{s.showOverview(false), s.showOverview(true)}
	for _, picture := range s.pictures() {
		p.Pictures = append(p.Pictures, shownPicture{Picture: picture})
	}
	s.showVerdicts(&p)
	for i, injection := range s.plan.Injections {
		p.Injections = append(p.Injections, shownInjection{injection, s.untilOf(i)})
	}
	p.Delays = showDelays(s.delays)
	p.Members, p.Events, p.EventsLeftOut = s.tables()
	var err error
	if p.Explanation, err = showExplanation(s.Folder, s.Run); err != nil {
		return p, fmt.Errorf("%w; remove that file, or run muster explain again", err)
	}
	p.Violations = s.violations()
	p.Claim = s.testedClaim()
	p.Untold = s.absentFiles
	ofDefaults, _ := partition(s.Omitted, func(o run.Omission) bool { return o.OfDefault }) // the brief has the others
	p.Omitted = OmissionLines(ofDefaults)
	_, p.AllPhases = s.onePhase()
	return p, err
}

// showVerdicts adds the verdicts to the page and marks each timed piece of evidence in a picture.
func (s *shownRun) showVerdicts(p *runPage) {
	number := 0
	for _, v := range s.byUrgency() {
		shown := shownVerdict{Verdict: v, Routine: urgency(v) == routine}
		for _, e := range v.Evidence {
			if e.Stack != "" && s.Run.HasApplication(e.Node) {
				shown.Stacks = append(shown.Stacks, e)
				continue
			}
			one := shownEvidence{Evidence: e, Property: v.Property, Clock: p.Clock(e.T), Where: s.where(e)}
			if v.Objective != nil {
				one.Text = "" // the reason has it
			}
			if picture := p.picture(s.pictureOf(v.Property)); picture != nil && e.T > 0 {
				number++
				one.Mark = number
				picture.Marks = append(picture.Marks, shownMark{
					Number: number, Mood: runMood(v),
					Text:  fmt.Sprintf("%s at %s: %s", v.Property, words.Seconds(e.T), e.Text),
					Style: template.CSS(fmt.Sprintf("left:%.3f%%", 100*s.timeline.Fraction(e.T))),
				})
			}
			shown.Evidence = append(shown.Evidence, one)
		}
		p.Verdicts = append(p.Verdicts, shown)
	}
}

// pictureOf returns the name of the picture that best shows a property.
func (s *shownRun) pictureOf(property verdict.Property) string {
	if len(s.applications) > 0 && isShownByApplications(property) {
		return "applications"
	}
	if slices.Contains(figuresOfLists, property) {
		return "views"
	}
	switch property {
	case verdict.Converged, verdict.NoLoss, verdict.Kept, verdict.Spread, verdict.NoGhost, verdict.Expiry,
		verdict.Probed:
		return "views"
	}
	return "latency"
}

// picture returns the named picture, or else the first, or nil.
func (p *runPage) picture(name string) *shownPicture {
	if len(p.Pictures) == 0 {
		return nil
	}
	named := slices.IndexFunc(p.Pictures, func(picture shownPicture) bool { return picture.Name == name })
	return &p.Pictures[max(named, 0)]
}

func (s *shownRun) where(e verdict.Evidence) string {
	var parts []string
	if e.Client != "" {
		operation := "client " + e.Client
		if e.Op != 0 {
			operation += fmt.Sprintf(", operation %d", e.Op)
		}
		parts = append(parts, operation)
	}
	if s.Run.HasApplication(e.Node) {
		parts = append(parts, e.Node)
	} else if e.Node != "" {
		parts = append(parts, "node "+e.Node)
	}
	if e.Service != nil && *e.Service != (model.Service{}) {
		parts = append(parts, e.Service.String())
	}
	return strings.Join(parts, " · ")
}

// untilOf returns when the i-th injected fault ended.
func (s *shownRun) untilOf(i int) string {
	injection := s.plan.Injections[i]
	if injection.Ends() || injection.Skipped != "" {
		return ""
	}
	until := endOf(s.plan, i, s.timeline.Lasted)
	if until >= s.timeline.Lasted {
		return "the end"
	}
	return words.Seconds(until)
}

// identity returns the rows that identify the run.
func (s *shownRun) identity() []pair {
	r := s.Run
	all := []pair{{"scenario", r.Scenario}, {"seed", fmt.Sprint(r.Seed)}, {"stage", r.Stage}, s.subject()}
	if r.Protocol != "" {
		all = append(all, pair{"client protocol", r.Protocol})
	}
	if !r.Began.IsZero() {
		all = append(all, pair{"began", r.Began.UTC().Format(time.RFC3339)})
	}
	all = append(all, pair{"lasted", seconds(s.timeline.Lasted)})
	if r.TraceHash != "" {
		all = append(all, pair{"trace hash", fmt.Sprintf("%s (%d records)", r.TraceHash, r.TraceRecords)})
	}
	for _, g := range r.Guests {
		all = append(all, pair{"program " + g.Name, fmt.Sprintf("%s (%d kB)", g.SHA256, (g.Size+999)/1000)})
	}
	for _, m := range r.Machines {
		all = append(all, pair{m.Role + " " + m.Name, m.Address})
	}
	for _, version := range pairs(r.Versions) {
		all = append(all, pair{"version of " + version.Name, version.Value})
	}
	if r.Cost.CPU > 0 {
		all = append(all, pair{
			"cost", fmt.Sprintf("%s of CPU time, %s of wall time", seconds(r.Cost.CPU), seconds(r.Cost.Wall)),
		})
	}
	return all
}

func pairs(m map[string]string) []pair {
	var all []pair
	for _, name := range slices.Sorted(maps.Keys(m)) {
		all = append(all, pair{name, m[name]})
	}
	return all
}
