// Package timeline is the interactive part of a run's page: lanes of nodes, instances and clients on one time axis.
//
// Go only packs what the run folder holds (pack.go, operations.go), so that writing a report stays cheap. The browser
// derives everything else when somebody opens the page. The scripts in assets are joined in this order:
//
//	data.js     unpacks the tables into marks, and follows what each node listed
//	lanes.js    puts marks into lanes; search and filters
//	chart.js    draws the lanes that are visible, and finds the mark under the pointer
//	details.js  shows the details of a mark, and what each node lists at a moment
//	served.js   asks muster serve for re-runs
//	diagrams.js shows porcupine's diagrams of the history
//	main.js     keeps the state, and handles pointer and keyboard events, and the links that [Link] makes
package timeline
