package postgres

import (
	"context"
	"io"
	"net"
	"reflect"
	"testing"
)

type statements chan Statement

func (c statements) Send(_ context.Context, s Statement) func(Outcome) {
	c <- s
	return nil
}

func (statements) Lost(error) {}

func (statements) Close() {}

func TestReleasedNamesWork(t *testing.T) {
	const startup, query = "\x00\x00\x00\x09\x00\x03\x00\x00\x00", "Q\x00\x00\x00\x0dSELECT 1\x00"
	want := Statement{Text: "SELECT ?", Values: []string{"1"}, Kind: Read}
	if got, err := new(Reader).Read([]byte(query)); err != nil || !reflect.DeepEqual(got, []Statement{want}) {
		t.Errorf("Reader: %v, %v", got, err)
	}

	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	sent := make(statements, 1)
	p, err := Open(Config{Server: server.Addr().String(), Connect: func(net.Addr) Session { return sent }})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	client, err := net.Dial("tcp", p.Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if _, err := io.WriteString(client, startup+query); err != nil {
		t.Fatal(err)
	}
	if got := <-sent; !reflect.DeepEqual(got, want) {
		t.Errorf("Proxy: %v", got)
	}
}
