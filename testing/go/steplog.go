// Package steplog gives a test a Kafka cluster. docs/test/your-tests.md is its manual.
package steplog

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
)

const (
	bin     = "node_modules/steplog/dist/bin.js"
	reports = "steplog-reports"
)

var (
	errExited = errors.New("it has exited; see its stderr")
	notInName = regexp.MustCompile(`[^\pL\pN_]+`)
)

// A Cluster runs until the end of the test that started it.
type Cluster struct {
	// Addresses has the HOST:PORT of each broker, ordered by id.
	Addresses []string

	mutex  sync.Mutex
	input  io.Writer
	output *bufio.Reader
}

// Start starts a cluster with options of `steplog broker`, such as "--topic=orders:1". Under a sweep it uses the
// sweep's. If the test fails, it saves a report in steplog-reports. An injected fault that never happened, and was not
// cancelled, fails the test.
func Start(t testing.TB, brokers int, options ...string) *Cluster {
	t.Helper()
	cluster, control := &Cluster{}, os.Getenv("STEPLOG_CONTROL")
	var err error
	if control == "" {
		err = cluster.start(t, brokers, options)
	} else {
		err = cluster.connect(t, control, brokers, options)
	}
	var ready string
	if err == nil {
		ready, err = cluster.readLine()
	}
	if err != nil {
		t.Fatalf("steplog: %v", err)
	}
	cluster.Addresses = strings.Split(strings.TrimPrefix(ready, "ready "), ",")
	t.Cleanup(func() {
		// A sweep has its own faults and reports.
		if control != "" {
			return
		}
		// A test that has failed or was skipped explains the faults that never happened.
		if t.Failed() {
			t.Log(cluster.saveReport(t.Name()))
		} else if !t.Skipped() {
			cluster.failOnUnusedFaults(t)
		}
	})
	return cluster
}

// Command runs a command such as "kill 2" or "inject cut-after api=Produce", and returns its response. An error ends
// the test.
func (c *Cluster) Command(t testing.TB, line string) string {
	t.Helper()
	response, err := c.command(line)
	if err != nil {
		t.Fatalf("steplog: %v", err)
	}
	return response
}

func (c *Cluster) command(line string) (string, error) {
	if strings.TrimSpace(line) == "" {
		return "", errors.New("expected a command, such as `kill 2`")
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if err := c.writeLine(line); err != nil {
		return "", err
	}
	return c.readLine()
}

func (c *Cluster) failOnUnusedFaults(t testing.TB) {
	var faults []struct {
		Text   string
		Hits   int
		Active bool
	}
	response, err := c.command("faults")
	if err != nil || json.Unmarshal([]byte(response), &faults) != nil {
		return
	}
	for _, fault := range faults {
		if fault.Active && fault.Hits == 0 {
			t.Errorf("steplog: The injected fault `%s` never happened. Correct it, or cancel it.", fault.Text)
		}
	}
}

func (c *Cluster) saveReport(test string) string {
	// A file name has at most 255 bytes. The checksum tells similar names apart.
	name := fmt.Sprintf("%.60s-%08x.html", notInName.ReplaceAllString(test, "-"), crc32.ChecksumIEEE([]byte(test)))
	directory, _ := os.Getwd()
	response, err := c.command("save-report " + filepath.Join(directory, reports, name))
	if err != nil {
		return "no report: " + err.Error()
	}
	return response
}

func (c *Cluster) start(t testing.TB, brokers int, options []string) error {
	program := os.Getenv("STEPLOG")
	args := []string{"cluster", fmt.Sprint(brokers), "--intercept", "--fast-failover", "--log-level=warn"}
	if program == "" {
		script, err := findBin()
		if err != nil {
			return err
		}
		program, args = "node", []string{script, "broker", fmt.Sprint("--brokers=", brokers), "--port=0", "--record"}
	}
	// The system closes the pipe however this process ends, and the broker then exits.
	process := exec.Command(program, append(append(args, "--until-eof"), options...)...)
	process.Stderr = os.Stderr
	input, inputErr := process.StdinPipe()
	output, outputErr := process.StdoutPipe()
	if err := errors.Join(inputErr, outputErr); err != nil {
		return err
	}
	if err := process.Start(); err != nil {
		return fmt.Errorf("cannot run %s: %w. Put Node on PATH, or the path of the native binary in STEPLOG", program, err)
	}
	t.Cleanup(func() {
		_ = input.Close()
		_ = process.Wait()
	})
	c.input, c.output = input, bufio.NewReader(output)
	return nil
}

// A test runs in the directory of its package, which may be below that of the module.
func findBin() (string, error) {
	start, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for directory := start; ; directory = filepath.Dir(directory) {
		script := filepath.Join(directory, bin)
		if _, err := os.Stat(script); err == nil {
			return script, nil
		}
		if directory == filepath.Dir(directory) {
			return "", fmt.Errorf("install the npm package in %s or a directory above it", start)
		}
	}
}

func (c *Cluster) connect(t testing.TB, control string, brokers int, options []string) error {
	port, token, _ := strings.Cut(control, ":")
	connection, err := net.Dial("tcp", "127.0.0.1:"+port)
	if err != nil {
		return fmt.Errorf("STEPLOG_CONTROL names no running sweep. Unset it. (%w)", err)
	}
	t.Cleanup(func() { _ = connection.Close() })
	c.input, c.output = connection, bufio.NewReader(connection)
	return c.writeLine(strings.Join(append([]string{token, fmt.Sprint("--brokers=", brokers)}, options...), "\t"))
}

func (c *Cluster) writeLine(line string) error {
	if strings.ContainsAny(line, "\r\n") {
		return errors.New("a command or an option cannot contain a line break")
	}
	if _, err := io.WriteString(c.input, line+"\n"); err != nil {
		return errExited
	}
	return nil
}

func (c *Cluster) readLine() (string, error) {
	line, err := c.output.ReadString('\n')
	if err != nil {
		return "", errExited
	}
	line = strings.TrimSpace(line)
	if message, isError := strings.CutPrefix(line, "error: "); isError {
		return "", errors.New(message)
	}
	return line, nil
}
