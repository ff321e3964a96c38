// Package reports presents run folders: as HTML pages and terminal tables for people, and as JUnit files and
// comparisons for CI.
//
//	WriteRun       one run's page: verdict and overview, properties, timeline, story, figures, plots and events
//	WriteIndex     a page with a matrix of many runs
//	WriteJUnit     a test case for each property of each run
//	WriteSuites    a JUnit file of other test results
//	Table          a table of runs for a terminal
//	Compare        two sets of runs: did a verdict or a figure get worse?
//	WritePair      two runs of one seed: where they diverged, and with what result
//	WriteBaseline  a set of runs as one small file, to be kept next to the code
//
// The package reads only run folders, so it works on old ones. It must not import a stage, the simulator, the node or
// scenarios. Pages are self-contained, and the same folder gives the same bytes. Only the timeline needs JavaScript.
package reports
