package reports

import (
	"encoding/xml"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

// junitRules say what junit-10.xsd of Jenkins's xUnit plug-in allows in the elements that muster could write.
var junitRules = map[string]struct {
	children, required, optional string
	text                         bool
}{
	"":           {children: "testsuites"},
	"testsuites": {children: "testsuite", optional: "name time tests failures errors"},
	"testsuite": {
		children: "testsuite properties testcase system-out system-err", required: "name tests failures errors",
		optional: "group time skipped timestamp hostname id package file log url",
	},
	"properties": {children: "property"},
	"property":   {required: "name value"},
	"testcase": {
		children: "skipped error failure system-out system-err", required: "name", optional: "time classname group",
	},
	"skipped":    {optional: "type message", text: true},
	"error":      {optional: "type message", text: true},
	"failure":    {optional: "type message", text: true},
	"system-out": {text: true},
	"system-err": {text: true},
}

// checkJUnit returns the first violation of junitRules.
func checkJUnit(document string) error {
	seconds := regexp.MustCompile(`^\d+(\.\d+)?$`)
	among := func(names, name string) bool { return slices.Contains(strings.Fields(names), name) }
	open := []string{""}
	for decoder := xml.NewDecoder(strings.NewReader(document)); ; {
		token, err := decoder.Token()
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		parent := open[len(open)-1]
		switch token := token.(type) {
		case xml.EndElement:
			open = open[:len(open)-1]
		case xml.CharData:
			if !junitRules[parent].text && strings.TrimSpace(string(token)) != "" {
				return fmt.Errorf("<%s> has text", parent)
			}
		case xml.StartElement:
			name, rule := token.Name.Local, junitRules[token.Name.Local]
			if !among(junitRules[parent].children, name) {
				return fmt.Errorf("<%s> is in <%s>", name, parent)
			}
			missing := len(strings.Fields(rule.required))
			for _, a := range token.Attr {
				switch {
				case among(rule.required, a.Name.Local):
					missing--
				case !among(rule.optional, a.Name.Local), a.Name.Local == "time" && !seconds.MatchString(a.Value):
					return fmt.Errorf("<%s> has %s=%q", name, a.Name.Local, a.Value)
				}
			}
			if missing > 0 {
				return fmt.Errorf("<%s> lacks one of %s", name, rule.required)
			}
			open = append(open, name)
		}
	}
}

// junitFiles returns a file from each writer, with every kind of result.
func junitFiles(t *testing.T) map[string]string {
	interrupted := asExpected(9)
	interrupted.change = func(r *run.Run) { r.Interrupted = "n1 said \x00\x1b[31m <b> ]]> \xff" }
	folders := writeFolders(t, t.TempDir(), newFixture(7), asExpected(8), interrupted)
	results, err := ReadResults(folders)
	require.NoError(t, err)
	var sum Sweep
	for _, r := range results {
		sum.Add(r.Digest())
	}
	var runs, swept, suites strings.Builder
	require.NoError(t, WriteJUnit(&runs, folders))
	require.NoError(t, writeJUnit(&swept, sum.junit("stopped")))
	require.NoError(t, WriteSuites(&suites, []Suite{
		{Name: "empty"}, {Name: "all",
			Cases: []SuiteCase{{Name: "a"}, {Name: "b", Skipped: "c"}, {Name: "d", Failure: "e"}}},
	}))
	return map[string]string{"runs": runs.String(), "sweep": swept.String(), "suites": suites.String()}
}

func TestJUnitFollowsTheRulesOfItsSchema(t *testing.T) {
	for name, document := range junitFiles(t) {
		require.NoError(t, checkJUnit(document), name)
	}
	for document, want := range map[string]string{
		`<testsuites skipped="0"/>`:                      `<testsuites> has skipped="0"`,
		`<testsuites><testsuite name="a"/></testsuites>`: "<testsuite> lacks one of",
		`<testsuites><testsuite name="a" tests="1" failures="0" errors="0">` +
			`<testcase name="b"><properties/></testcase></testsuite></testsuites>`: "<properties> is in <testcase>",
	} {
		require.ErrorContains(t, checkJUnit(document), want)
	}
}

// validator is a Java program that validates files against the schema in its first argument.
const validator = `import java.io.File;
class Validate {
    public static void main(String[] files) throws Exception {
        var schema = javax.xml.validation.SchemaFactory.newDefaultInstance().newSchema(new File(files[0]));
        for (int i = 1; i < files.length; i++) {
            schema.newValidator().validate(new javax.xml.transform.stream.StreamSource(new File(files[i])));
        }
    }
}`

func TestJUnitFitsItsSchema(t *testing.T) {
	schema := os.Getenv("MUSTER_JUNIT_XSD")
	if schema == "" {
		t.Skip("SKIPPED: install a JDK, and set MUSTER_JUNIT_XSD to a copy of junit-10.xsd from jenkinsci/xunit-plugin")
	}
	folder := run.Folder(t.TempDir())
	require.NoError(t, folder.WriteFile("Validate.java", []byte(validator)))
	arguments := []string{folder.Path("Validate.java"), schema}
	for name, document := range junitFiles(t) {
		require.NoError(t, folder.WriteFile(name+".xml", []byte(document)))
		arguments = append(arguments, filepath.Join(string(folder), name+".xml"))
	}
	output, err := exec.Command("java", arguments...).CombinedOutput()
	require.NoError(t, err, "%s", output)
}
