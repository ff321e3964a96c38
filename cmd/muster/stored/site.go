package stored

import (
	"context"
	"crypto/hmac"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"muster/model/run"
	"muster/reports"
)

// Executor runs a muster command line and returns its exit code.
type Executor func(ctx context.Context, arguments []string, stdout, stderr io.Writer) int

// The URL paths of the given runs, and of forked runs. The second matches the default of muster fork --out.
const runsPath, forksPath = "/runs/", "/futures/"

// site holds the state that all requests share.
type site struct {
	// root begins every URL's path.
	root        string
	runs, forks string
	execute     Executor
	// busy holds a token while a command runs. Two at a time could write the same files.
	busy chan struct{}
}

// Handler serves the folder runs under root/runs/, and the folder forks under root/futures/. It passes the commands
// that a timeline requests to execute, one at a time.
func Handler(root, runs, forks string, execute Executor) http.Handler {
	s := &site{root: root, runs: runs, forks: forks, execute: execute, busy: make(chan struct{}, 1)}
	mux := http.NewServeMux()
	mux.Handle("GET /{$}", http.RedirectHandler(root+runsPath, http.StatusFound))
	for prefix, folder := range map[string]string{runsPath: runs, forksPath: forks} {
		answer := func(w http.ResponseWriter, r *http.Request) { s.answer(w, r, folder) }
		mux.HandleFunc("GET "+prefix+"{path...}", answer)
		mux.HandleFunc("POST "+prefix+"{path...}", answer)
	}
	return onlyLocal(http.NewCrossOriginProtection().Handler(onlyBelow(root, mux)))
}

// onlyBelow passes on the requests whose path begins with a secret root, without that root.
func onlyBelow(root string, next http.Handler) http.Handler {
	next = http.StripPrefix(root, next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if given := r.URL.Path[:min(len(r.URL.Path), len(root))]; !hmac.Equal([]byte(given), []byte(root)) {
			http.Error(w, "open the whole address that muster serve has printed", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// onlyLocal rejects DNS rebinding and cross-origin requests. It accepts any port, so that ssh -L works.
func onlyLocal(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host, origin := (&url.URL{Host: r.Host}).Hostname(), r.Header.Get("Origin")
		switch {
		case !slices.Contains([]string{"127.0.0.1", "localhost", "::1"}, host):
			http.Error(w, "the host must be 127.0.0.1 or localhost, got "+r.Host, http.StatusForbidden)
		case origin != "" && origin != "http://"+r.Host:
			http.Error(w, "only this server's own pages may send requests, not "+origin, http.StatusForbidden)
		default:
			w.Header().Set("X-Frame-Options", "DENY")
			w.Header().Set("X-Content-Type-Options", "nosniff")
			w.Header().Set("Cross-Origin-Resource-Policy", "same-origin")
			w.Header().Set("Cache-Control", "no-cache")
			next.ServeHTTP(w, r)
		}
	})
}

// answer serves a path inside the folder base. It renders pages on request, so they need not exist or be up to date.
func (s *site) answer(w http.ResponseWriter, r *http.Request, base string) {
	root, err := os.OpenRoot(base)
	if err != nil {
		http.NotFound(w, r)
		return
	}
	defer root.Close()
	files, requested := root.FS(), r.PathValue("path")
	within, name := path.Split(requested)
	within = path.Clean(within)
	folder := filepath.Join(base, filepath.FromSlash(within))
	_, err = fs.Stat(files, within)
	runPage := holdsRun(files, within) && (name == "" || name == run.ReportFile)
	switch {
	case err != nil, r.Method == http.MethodPost && !runPage:
		http.NotFound(w, r)
	case r.Method == http.MethodPost:
		s.rerun(w, r, folder)
	case r.URL.RawQuery == "all": // a page does not know the root
		http.Redirect(w, r, s.root+runsPath, http.StatusFound)
	case runPage && r.URL.RawQuery == "forks":
		s.sendForks(w, run.Folder(folder))
	case runPage:
		page, err := reports.ServedRun(r.Context(), run.Folder(folder))
		sendPage(w, page, err)
	case name == "" || name == reports.IndexFile:
		if page := reports.ServedSweep(files, within); page != nil {
			sandbox(w)
			sendPage(w, page, nil)
			return
		}
		page, err := reports.ServedIndex(folder)
		sendPage(w, page, err)
	case partOfRun(files, requested) || path.Base(within) == run.PlotsFolder && strings.HasSuffix(name, ".svg"):
		sandbox(w)
		http.ServeFileFS(w, r, files, requested)
	default:
		http.NotFound(w, r)
	}
}

// sandbox gives a stored file an opaque origin, so that its scripts cannot request commands. The folder may come from
// someone else.
func sandbox(w http.ResponseWriter) {
	w.Header().Set("Content-Security-Policy", "sandbox allow-scripts")
}

func holdsRun(files fs.FS, folder string) bool {
	_, err := fs.Stat(files, path.Join(folder, run.RunFile))
	return err == nil
}

// partOfRun reports whether name is a run folder or at most two levels inside one.
func partOfRun(files fs.FS, name string) bool {
	return holdsRun(files, name) || holdsRun(files, path.Dir(name)) || holdsRun(files, path.Dir(path.Dir(name)))
}

func sendPage(w http.ResponseWriter, page []byte, err error) {
	if err != nil {
		http.Error(w, err.Error(), http.StatusUnprocessableEntity)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = w.Write(page) // fails only if the browser has disconnected
}
