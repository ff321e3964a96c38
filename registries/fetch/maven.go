package fetch

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Coordinates name a Maven artefact: "group:name:version", or "group:name" if a bill of materials gives the version.
type Coordinates string

// xml returns the coordinates as a dependency element, with more appended inside it.
func (c Coordinates) xml(more string) string {
	parts := strings.Split(string(c), ":")
	text := "<dependency><groupId>" + parts[0] + "</groupId><artifactId>" + parts[1] + "</artifactId>"
	if len(parts) > 2 {
		text += "<version>" + parts[2] + "</version>"
	}
	return text + more + "</dependency>"
}

// Java lists the dependencies of a Java program.
type Java struct {
	// Bills are the bills of materials that say which versions belong together.
	Bills []Coordinates
	// Needs are fetched with their transitive dependencies, and Alone without.
	Needs, Alone []Coordinates
}

// installJava is the advice for a missing JDK.
const installJava = "apt-get install default-jdk, or brew install openjdk"

// classPath is the file into which Maven writes the class path.
const classPath = "classpath"

// Maven downloads a program's dependencies into Maven's local repository, and writes their class path into a folder.
func Maven(ctx context.Context, progress func(string), folder string, java Java) error {
	if err := requireProgram("java", installJava); err != nil {
		return err
	}
	if err := requireProgram("mvn", "apt-get install maven, or brew install maven"); err != nil {
		return err
	}
	var project strings.Builder
	project.WriteString("<project><modelVersion>4.0.0</modelVersion><groupId>muster</groupId>" +
		"<artifactId>fetched</artifactId><version>1</version><packaging>pom</packaging>" +
		"<dependencyManagement><dependencies>")
	for _, bill := range java.Bills {
		project.WriteString(bill.xml("<type>pom</type><scope>import</scope>"))
	}
	project.WriteString("</dependencies></dependencyManagement><dependencies>")
	for _, artefact := range java.Needs {
		project.WriteString(artefact.xml(""))
	}
	for _, artefact := range java.Alone {
		project.WriteString(artefact.xml(
			"<exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>"))
	}
	project.WriteString("</dependencies></project>\n")
	if err := os.WriteFile(filepath.Join(folder, "pom.xml"), []byte(project.String()), 0o666); err != nil {
		return err
	}
	return execute(ctx, progress, folder, nil, "mvn", "--batch-mode", "dependency:build-classpath",
		"-Dmdep.outputFile="+classPath)
}

// Compile compiles the Java source of a class against what Maven fetched into the same folder.
func Compile(ctx context.Context, progress func(string), folder, class, source string) error {
	if err := requireProgram("javac", installJava); err != nil {
		return err
	}
	archives, err := ClassPath(folder)
	if err != nil {
		return err
	}
	file := filepath.Join(folder, class+".java")
	if err := os.WriteFile(file, []byte(source), 0o666); err != nil {
		return err
	}
	return execute(ctx, progress, folder, nil, "javac", "-cp", archives, "-d", folder, file)
}

// ClassPath returns the value of java's -cp for a folder that Maven filled. The folder's own classes come first.
func ClassPath(folder string) (string, error) {
	text, err := os.ReadFile(filepath.Join(folder, classPath))
	if err != nil {
		return "", err
	}
	archives := strings.TrimSpace(string(text))
	first, _, _ := strings.Cut(archives, string(os.PathListSeparator))
	if _, err := os.Stat(first); err != nil {
		return "", fmt.Errorf("downloaded files are missing; delete %s to fetch them again: %w", folder, err)
	}
	return folder + string(os.PathListSeparator) + archives, nil
}
