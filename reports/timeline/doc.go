// Package timeline is the interactive part of a run's page: lanes of nodes, instances and clients on one axis of time.
//
// Go only packs what the run folder holds (pack.go, operations.go), so that writing a report stays cheap. The browser
// derives everything else when somebody opens the page. The scripts in assets are joined in this order:
//
//	data.js     unpacks the tables into marks, and follows what each node listed
//	lanes.js    puts marks into lanes; search and filters
//	chart.js    draws the lanes that are in sight, and finds the mark under the pointer
//	details.js  tells what is behind a mark, and what each node lists at a moment
//	served.js   asks muster serve for re-runs
//	main.js     keeps the state, and answers pointer and keyboard
package timeline
