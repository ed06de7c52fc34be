package orders

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"quorate.invalid/quoratetest"
)

var lostResponse = quoratetest.SweepOptions{Only: "write payments#1, lose"}

// sweepFailure records the message with which Sweep would end a test.
type sweepFailure struct {
	testing.TB
	message string
}

func (f *sweepFailure) Fatalf(format string, values ...any) {
	f.message = fmt.Sprintf(format, values...)
}

func expectSweepFailure(t *testing.T, application []string, parts ...string) {
	t.Helper()
	failure := &sweepFailure{TB: t}
	quoratetest.Sweep(failure, application, lostResponse)
	for _, part := range parts {
		if !strings.Contains(failure.message, part) {
			t.Errorf("%q is not in %q", part, failure.message)
		}
	}
}

func paymentWriter(idempotence string) []string {
	script := `echo paid | "${QUORATE_BINARY:-quorate}" produce payments -X enable.idempotence=`
	return []string{"sh", "-c", script + idempotence}
}

func standIn(t *testing.T, script string) {
	path := filepath.Join(t.TempDir(), "quorate")
	if err := os.WriteFile(path, []byte("#!/bin/sh\n"+script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("QUORATE_BINARY", path)
}

func TestSweep(t *testing.T) {
	t.Run("returns the report", func(t *testing.T) {
		if quoratetest.Sweep(t, paymentWriter("true"), lostResponse) == "" {
			t.Error("the report is empty")
		}
	})
	t.Run("fails with the advice", func(t *testing.T) {
		expectSweepFailure(t, paymentWriter("false"), "has findings", "enable.idempotence=true")
	})
	t.Run("the application cannot start", func(t *testing.T) {
		expectSweepFailure(t, []string{"./there-is-none"}, "did not complete", "there-is-none")
	})
	t.Run("an incomplete sweep fails", func(t *testing.T) {
		standIn(t, "echo report; echo reason >&2; exit 5")
		expectSweepFailure(t, []string{"app"}, "did not complete (exit status 5):\nreport\nreason")
	})
	t.Run("sweeps services", sweepsServices)
	t.Run("passes every option", passesEveryOption)
	t.Run("a killed test stops the application", killedTestStopsTheApplication)
}

func sweepsServices(t *testing.T) {
	relay := func(source, target string) string {
		return fmt.Sprintf("DB={db} %[1]s consume %[2]s --group %[2]s --from-beginning | "+
			"%[1]s produce %[3]s", `"${QUORATE_BINARY:-quorate}"`, source, target)
	}
	config := filepath.Join(t.TempDir(), "chaos.toml")
	if err := os.WriteFile(config, []byte(`results = "out"`), 0o644); err != nil {
		t.Fatal(err)
	}
	services := map[string]string{"first": relay("orders", "mid"), "second": relay("mid", "out")}
	report := quoratetest.Sweep(t, nil, quoratetest.SweepOptions{
		Config: config, Input: "orders", Parts: &quoratetest.SweepParts{
			Services: services, Topics: []string{"orders:1", "mid:1"},
			Dependencies: map[string]string{"db": "127.0.0.1:{port:db}"},
		},
		Match: "cat", VerifyCommand: "true", Inputs: 1, Only: "first read orders:1, refuse",
	})
	for _, part := range []string{"1 without a finding", "the invariant of --verify-command", "--dependency db"} {
		if !strings.Contains(report, part) {
			t.Errorf("%q is not in %q", part, report)
		}
	}
}

func passesEveryOption(t *testing.T) {
	standIn(t, `printf '%s|' "$@"`)
	got := quoratetest.Sweep(t, []string{"app", "$a b"}, quoratetest.SweepOptions{
		Input: "in", Results: "out", ResultsCommand: "cat *", Match: "key", Inputs: 2,
		Only: "x, kill", Minutes: 0.5, Jobs: 1, Setup: "true", Accept: "ok", Report: "page",
		Watch: 1.5, AllowDuplicates: true, Poison: true, InputCommand: "feed {n}",
		InputFormat: "base64", InputID: "cat", Expect: "baseline", VerifyCommand: "check",
		SchemaRegistry: true, InputSchema: "in.avsc",
		StallTimeout: 90, Config: "file", Parts: &quoratetest.SweepParts{
			Topics:       []string{"a", "b:1"},
			Services:     map[string]string{"d": "d", "c": "X=1 c"},
			Dependencies: map[string]string{"db": "host:1"},
		},
	})
	want := "chaos|sweep|--input|in|--results|out|--results-command|cat *|--match|key|--inputs|2|" +
		"--only|x, kill|--minutes|0.5|--jobs|1|--setup|true|--accept|ok|--report|page|" +
		"--watch|1.5|--input-command|feed {n}|--input-format|base64|--input-id|cat|" +
		"--expect|baseline|--verify-command|check|--stall-timeout|90|--config|file|" +
		"--input-schema|in.avsc|--topic|a|--topic|b:1|" +
		"--service|c=X=1 c|--service|d=d|--dependency|db=host:1|" +
		"--allow-duplicates|--poison|--schema-registry|--|app|$a b|"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The test runs itself in a child process, which the application kills.
func killedTestStopsTheApplication(t *testing.T) {
	if file := os.Getenv("SWEEP_PID_FILE"); file != "" {
		script := fmt.Sprintf(`printf $$ > "$0"; kill -KILL %d; exec sleep 60`, os.Getpid())
		options := quoratetest.SweepOptions{Jobs: 1, Watch: 60}
		quoratetest.Sweep(t, []string{"sh", "-c", script, file}, options)
		return
	}
	file := filepath.Join(t.TempDir(), "pid")
	t.Setenv("SWEEP_PID_FILE", file)
	output, _ := exec.Command(os.Args[0], "-test.run", t.Name()).CombinedOutput()
	pid, err := os.ReadFile(file)
	if err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	for range 100 {
		if _, err := os.Stat("/proc/" + string(pid)); err != nil {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	t.Errorf("process %s is still running", pid)
}
