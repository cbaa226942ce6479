package toolchain

import (
	"context"
	"fmt"
	"net"
	"runtime"
	"strings"
	"time"

	"lockchaos/internal/protocol/resp"
)

// rehearse starts and closes a host, so that it loads its code. Its servers only pretend to be Redis.
func rehearse(ctx context.Context, f Folder, command []string) {
	runtime.LockOSThread() // the child ends with the thread that started it
	defer runtime.UnlockOSThread()
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	server, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return
	}
	defer server.Close()
	go func() {
		for c, err := server.Accept(); err == nil; c, err = server.Accept() {
			go pretend(c)
		}
	}()
	cmd := f.command(ctx, command...)
	cmd.Stdin = strings.NewReader(fmt.Sprintf(`{"id":1,"op":"init","init":{"version":2,"host":"w1","nodes":[%q],"password":"none","ttl_ms":5000}}`+"\n"+`{"id":0,"op":"close"}`+"\n", server.Addr()))
	_ = cmd.Run() // a host that does not work says so in its first run
}

// pretend gives each command a reply of the usual type.
func pretend(c net.Conn) {
	defer c.Close()
	replies := map[string]string{"PING": "+PONG", "HELLO": "-ERR unknown command 'HELLO'", "EVAL": "$-1", "EVALSHA": "$-1", "DEL": ":1"}
	var requests resp.Stream
	buf := make([]byte, 16<<10)
	for n, err := c.Read(buf); err == nil; n, err = c.Read(buf) {
		requests.Each(buf[:n], func(b []byte) (int, error) {
			words, length, err := resp.Command(b, nil)
			if length == 0 || len(words) == 0 {
				return length, err
			}
			reply, ok := replies[strings.ToUpper(string(words[0]))]
			if !ok {
				reply = "+OK"
			}
			_, err = c.Write([]byte(reply + "\r\n"))
			return length, err
		})
	}
}
