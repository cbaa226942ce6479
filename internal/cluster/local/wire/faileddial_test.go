package wire

import (
	"errors"
	"net"
	"syscall"
	"testing"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

func TestAClientDialsAtOnceAfterManyRefusals(t *testing.T) {
	port, err := process.ReservePort(0)
	if err != nil {
		t.Fatal(err)
	}
	defer port.Free()
	var clients Clients
	defer clients.Close()
	client := Client(&clients, port.Addr())
	for range 200 {
		if err := client.Ping(t.Context()).Err(); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Fatal(err)
		}
	}
	server, err := net.Listen("tcp4", port.Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	go func() {
		if c, err := server.Accept(); err == nil {
			_ = c.Close()
		}
	}()
	if err := client.Ping(t.Context()).Err(); errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("the client did not dial the server that has come back: %v", err)
	}
}
