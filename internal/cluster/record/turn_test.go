package record

import (
	"io"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/protocol/resp"
)

// Clients take turns: a client sends a command for the lock only after the server has answered all
// such commands of the previous client. If the previous client has disconnected, the next one waits
// until the server has run the remaining commands. An incomplete transaction does not block other
// clients, even if a fault holds back the rest of it.
func TestTurn(t *testing.T) { synctest.Test(t, testTurn) }

func testTurn(t *testing.T) {
	rec, err := history.NewRecorder(io.Discard, history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	defer rec.Close()
	o := &stream{}
	o.server = NewServer(Target{Rec: rec, Key: "L", Scripts: new(Scripts), Clock: time.Now}, o)
	begin := func(host string, command ...string) (*Client, <-chan time.Duration) {
		c, sent := o.server.Connect(host, host), make(chan time.Duration, 1)
		c.Read(resp.Encode(command...))
		began := time.Now()
		go func() {
			c.Turn()
			c.Deliver(int(c.read))
			sent <- time.Since(began)
		}()
		return c, sent
	}
	w1, sent := begin("w1", "SET", "L", "a")
	<-sent
	w1.Read(resp.Encode("PEXPIRE", "L", "1000"))
	w1.Turn()
	w1.Deliver(int(w1.read) - int(w1.delivered.Load()))
	w1.Answer([]byte("+OK\r\n"))
	w2, sent := begin("w2", "SET", "L", "b", "NX")
	_, other := begin("w3", "SET", "M", "b")
	<-other
	select {
	case <-sent:
		t.Fatal("w2 did not wait for the answer to w1")
	case <-time.After(20 * time.Millisecond):
	}
	w1.Answer([]byte(":1\r\n"))
	<-sent
	w2.Close()
	w3, sent := begin("w3", "MULTI")
	<-sent
	w3.Read(resp.Encode("DEL", "L"))
	w3.Turn()
	w3.Deliver(int(w3.read))
	w3.Answer([]byte("+OK\r\n+QUEUED\r\n"))
	w1, sent = begin("w1", "DEL", "L")
	<-sent
	w1.Answer([]byte(":1\r\n"))

	w2 = o.server.Connect("w2", "w2")
	multi, del, exec := resp.Encode("MULTI"), resp.Encode("DEL", "L"), resp.Encode("EXEC")
	w2.Read(slices.Concat(multi, del, exec))
	for _, part := range []struct {
		bytes int
		reply string
	}{{len(multi), "+OK\r\n"}, {len(del), "+QUEUED\r\n"}, {len(exec) - 1, ""}} {
		w2.Turn()
		w2.Deliver(part.bytes)
		w2.Answer([]byte(part.reply))
		w1, sent = begin("w1", "DEL", "L")
		select {
		case <-sent:
		case <-time.After(time.Second):
			t.Fatalf("w1 waits for the rest of a transaction, after %q", part.reply)
		}
		w1.Answer([]byte(":0\r\n"))
	}
}

// A release must not wait behind tries that came later, and a client is not to blame for the time in the queue.
func TestALongQueueIsFairAndCountsAsAStall(t *testing.T) {
	for turnTime, stalls := range map[time.Duration][]string{
		10 * time.Millisecond: nil,
		40 * time.Millisecond: {"w3 120ms", "w4 160ms"},
		2 * time.Second:       nil, // a fault has stopped the server
	} {
		synctest.Test(t, func(t *testing.T) {
			h := new(history.History)
			o := &stream{}
			o.server = NewServer(Target{Rec: history.NewMemory(h, history.Header{}), Key: "L", Scripts: new(Scripts), Clock: time.Now, TTL: time.Second}, o)
			hosts, served := []string{"w0", "w1", "w2", "w3", "w4"}, make(chan string)
			for _, host := range hosts {
				c := o.server.Connect(host, host)
				c.Read(resp.Encode("SET", "L", host, "NX"))
				go func() {
					c.Turn()
					time.Sleep(turnTime)
					served <- host
					c.Pass()
				}()
				synctest.Wait()
			}
			for _, want := range hosts {
				if got := <-served; got != want {
					t.Errorf("%s had the turn of %s", got, want)
				}
			}
			var got []string
			for _, e := range h.Events {
				got = append(got, e.Host+" "+time.Duration(e.Value).String())
			}
			if !slices.Equal(got, stalls) {
				t.Errorf("with turns of %s, the stalls are %q, want %q", turnTime, got, stalls)
			}
		})
	}
}
