package main

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"
)

// Redis is a small client, so that the examples need no module. Use a real one for your lock.
type Redis struct{ init Init }

// NewRedis returns a client for the first node.
func NewRedis(init Init) Redis { return Redis{init} }

// Eval runs a script that returns a number, over a new connection.
func (r Redis) Eval(script, key string, arguments ...any) (int64, error) {
	conn, err := net.DialTimeout("tcp", r.init.Nodes[0], time.Second)
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(r.init.TTL())); err != nil {
		return 0, err
	}
	if r.init.Password != "" {
		if _, err := r.ask(conn, "AUTH", r.init.Password); err != nil {
			return 0, err
		}
	}
	reply, err := r.ask(conn, append([]any{"EVAL", script, 1, key}, arguments...)...)
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(reply, 10, 64)
}

// ask sends a command whose reply is one line.
func (Redis) ask(conn net.Conn, command ...any) (string, error) {
	request := fmt.Appendf(nil, "*%d\r\n", len(command))
	for _, value := range command {
		word := fmt.Sprint(value)
		request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(word), word)
	}
	if _, err := conn.Write(request); err != nil {
		return "", err
	}
	line, err := bufio.NewReader(conn).ReadString('\n')
	if err != nil {
		return "", err
	}
	reply := strings.TrimSpace(line[1:])
	if line[0] == '-' {
		return "", errors.New(reply)
	}
	return reply, nil
}
