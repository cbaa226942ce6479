package history

import (
	"bytes"
	"io"
	"testing"
	"time"
)

var grant = Event{Kind: Return, Do: Acquire, Host: "w1", Lock: "counter", Op: 17, Grant: 17, Owner: "0123456789abcdef",
	Token: 5, Validity: 299 * time.Millisecond, Result: OK}

func BenchmarkRecorder(b *testing.B) {
	r, err := NewRecorder(io.Discard, Header{TTL: time.Second})
	if err != nil {
		b.Fatal(err)
	}
	defer r.Close()
	for b.Loop() {
		r.Add(grant)
	}
}

func BenchmarkReadAll(b *testing.B) {
	const events = 10_000
	var h History
	r := NewMemory(&h, Header{TTL: time.Second})
	for range events {
		r.Add(grant)
	}
	text := h.Bytes()
	for b.Loop() {
		if _, err := readAll(bytes.NewReader(text), "history", events+1); err != nil {
			b.Fatal(err)
		}
	}
}
