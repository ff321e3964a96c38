// Package reports presents run folders: as HTML pages and terminal tables for people, and as JUnit files and
// comparisons for CI. It only words and draws: verdicts and figures come from package checker.
//
// Start reading at result.go, whose [Result] is what was read of one run, and then run.go. [WriteRun] writes one run's
// page, and [WriteIndex] a matrix of many. [Table] prints runs in a terminal, and [WriteJUnit] writes them for CI.
// [Compare] says whether one set of runs is worse than another, which [WriteBaseline] may have stored. A [Comparison]
// shows that, or the result of --against, or where two single runs diverged.
//
// # Where to change what
//
//	a new row in the table of a run                the steps at Rows in checker/account/design.go
//	the words in that table's cells                reports/opening/cell.go
//	the sentence about a harm                      reports/opening/harms.go
//	the rest of a run's screen in a terminal       reports/brief/brief.go
//	the list of many runs in a terminal            table.go
//	a review, or the table of --vary               grid.go; review.go and study.go fill it
//	a note, and whether only -v shows it           notes.go
//	a section of a run's page                      run.go, templates/run.html
//	the picture at the top of that page            overview.go, plots/overview.go
//	another plot, drawn with gonum/plot            pictures.go, and a file in reports/plots
//	the interactive timeline                       timeline.go, reports/timeline
//	the sentence about a fault                     checker/story/faults.go
//	the report of a comparison                     comparison.go; checker/regression decides
//	JUnit and Markdown                             junit.go, markdown.go
//
// The package reads only run folders, so it works on old ones. It must not import a stage, the simulator, the node or
// scenarios. Pages are self-contained, and the same folder gives the same bytes. Only the timeline and a few controls,
// such as filters, need JavaScript.
package reports
