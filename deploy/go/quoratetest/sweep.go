package quoratetest

import (
	"fmt"
	"os/exec"
	"sort"
	"strings"
	"testing"
)

const exitFindings = 4

// SweepOptions are the flags of the same names in `quorate chaos sweep --help`. A zero value keeps
// the flag's default.
type SweepOptions struct {
	Input           string  // the topic that the application reads, or "TOPIC=FILE"
	Results         string  // the topic that it writes to; "A+B" means either, and "A,B" both
	ResultsCommand  string  // a shell command that prints the input key of each stored result
	Match           string  // how a result names its input: "key", "header:NAME" or a command
	AllowDuplicates bool    // a second result of an input is no finding
	Poison          bool    // also send unusual inputs, such as a tombstone
	Inputs          int     // the number of inputs at which failures are injected
	Only            string  // one injection point, or one failure there: "commit orders:5, kill"
	Minutes         float64 // the time limit
	Jobs            int     // the number of parallel runs
	Setup           string  // a shell command to run before each run
	Accept          string  // the file of accepted findings
	Report          string  // the file to write an HTML report to
	Watch           float64 // the seconds for which an application without Input is watched
	InputCommand    string  // a shell command that feeds input {n}, with its value on stdin
	InputFormat     string  // the lines of the input file: "text", "base64" or "records"
	InputID         string  // where an input holds its id: "key", "header:NAME" or a command
	Expect          string  // results per input: "one", or as many as without faults ("baseline")
	VerifyCommand   string  // a shell command that checks an invariant after {n} inputs
	StallTimeout    int     // the seconds that a slow application may need for a result
	Config          string  // a TOML file with options; the other fields take precedence
	SchemaRegistry  bool    // serve a schema registry at $SCHEMA_REGISTRY_URL
	InputSchema     string  // the schema file that encodes the JSON lines of the input file
	NoResults       bool    // a consumer may pass although its results are not compared

	Parts *SweepParts // a pointer, so that SweepOptions stays comparable
}

// SweepParts holds the flags that can be repeated.
type SweepParts struct {
	Topics       []string          // the topics to create, each "NAME" or "NAME:PARTITIONS"
	Services     map[string]string // the shell command of each process, by name
	Dependencies map[string]string // the "HOST:PORT" that the application reaches at {NAME}
}

// Sweep injects failures at the requests of application, an argv list, and returns the report.
// With Parts.Services or Config, application may be nil.
// Findings end the test with "has findings" and the report. A sweep that could not run or check
// everything ends it with "did not complete", the exit status, the report and standard error.
func Sweep(t testing.TB, application []string, options SweepOptions) string {
	t.Helper()
	var report, stderr strings.Builder
	command := exec.Command(binary(), options.arguments(application)...)
	command.Stdout, command.Stderr = &report, &stderr
	err := runOwned(command)
	if command.Process == nil {
		err = notStarted(err)
	}
	if command.ProcessState.ExitCode() == exitFindings {
		t.Fatalf("quorate chaos sweep has findings:\n%s", &report)
	} else if err != nil {
		t.Fatalf("quorate chaos sweep did not complete (%v):\n%s%s", err, &report, &stderr)
	}
	return report.String()
}

// Returns the arguments of the binary for a sweep of application.
func (o SweepOptions) arguments(application []string) []string {
	arguments := []string{"chaos", "sweep"}
	add := func(flag string, value any) {
		switch value {
		case "", 0, 0.0, false:
		case true:
			arguments = append(arguments, flag)
		default:
			arguments = append(arguments, flag, fmt.Sprint(value))
		}
	}
	add("--input", o.Input)
	add("--results", o.Results)
	add("--results-command", o.ResultsCommand)
	add("--match", o.Match)
	add("--inputs", o.Inputs)
	add("--only", o.Only)
	add("--minutes", o.Minutes)
	add("--jobs", o.Jobs)
	add("--setup", o.Setup)
	add("--accept", o.Accept)
	add("--report", o.Report)
	add("--watch", o.Watch)
	add("--input-command", o.InputCommand)
	add("--input-format", o.InputFormat)
	add("--input-id", o.InputID)
	add("--expect", o.Expect)
	add("--verify-command", o.VerifyCommand)
	add("--stall-timeout", o.StallTimeout)
	add("--config", o.Config)
	add("--input-schema", o.InputSchema)
	var parts SweepParts
	if o.Parts != nil {
		parts = *o.Parts
	}
	for _, topic := range parts.Topics {
		add("--topic", topic)
	}
	for _, service := range sortedPairs(parts.Services) {
		add("--service", service)
	}
	for _, dependency := range sortedPairs(parts.Dependencies) {
		add("--dependency", dependency)
	}
	add("--allow-duplicates", o.AllowDuplicates)
	add("--no-results", o.NoResults)
	add("--poison", o.Poison)
	add("--schema-registry", o.SchemaRegistry)
	if len(application) == 0 {
		return arguments
	}
	return append(append(arguments, "--"), application...)
}

// Returns "NAME=VALUE" for each entry, sorted so that the same options give the same sweep.
func sortedPairs(entries map[string]string) []string {
	var pairs []string
	for name, value := range entries {
		pairs = append(pairs, name+"="+value)
	}
	sort.Strings(pairs)
	return pairs
}
