package orders

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"

	"steplog"
)

func TestFails(t *testing.T) {
	t.Fatal(steplog.Start(t, 1).Command(t, "nodes"))
}

func TestUnusedFault(t *testing.T) {
	kafka := steplog.Start(t, 1)
	kafka.Command(t, `inject cut-after api=Produce clientId="a b"`)
	kafka.Command(t, "inject cut-after api=Fetch")
	kafka.Command(t, "cancel 2")
}

func TestSkipped(t *testing.T) {
	steplog.Start(t, 1).Command(t, "inject cut-after api=Produce")
	t.Skip("Its fault does not count.")
}

func TestDies(t *testing.T) {
	if err := os.WriteFile("address", []byte(steplog.Start(t, 1).Addresses[0]), 0o600); err != nil {
		t.Fatal(err)
	}
	os.Exit(1)
}

// fatal passes on the message that would end a test.
type fatal struct {
	*testing.T
	message chan string
}

func (f fatal) Fatalf(format string, args ...any) {
	f.message <- fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func TestBadInput(t *testing.T) {
	expectError := func(expected string, call func(testing.TB)) {
		f := fatal{t, make(chan string, 1)}
		go func() {
			defer close(f.message)
			call(f)
		}()
		if message := <-f.message; !strings.Contains(message, expected) {
			t.Errorf("expected %q, got %q", expected, message)
		}
	}
	kafka := steplog.Start(t, 1)
	expectError("unknown node 9", func(t testing.TB) { kafka.Command(t, "kill 9") })
	expectError("expected a command", func(t testing.TB) { kafka.Command(t, " ") })
	expectError("line break", func(t testing.TB) { kafka.Command(t, "nodes\nnodes") })
	if faults := kafka.Command(t, "faults"); faults != "[]" {
		t.Errorf("got the response %q", faults)
	}
	expectError("see its stderr", func(t testing.TB) { steplog.Start(t, 1, "--topic=no-partitions") })
	t.Setenv("STEPLOG", "./absent")
	expectError("cannot run ./absent", func(t testing.TB) { steplog.Start(t, 1) })
	t.Setenv("STEPLOG_CONTROL", "99999:token")
	expectError("names no running sweep", func(t testing.TB) { steplog.Start(t, 1) })
}
