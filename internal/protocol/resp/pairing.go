package resp

import (
	"bytes"
	"strings"
	"sync"
)

// Queued is the reply to a command in a transaction.
const Queued = "+QUEUED\r\n"

// Pairing tells which command of a connection each reply answers. It only reads the traffic. One
// goroutine may call Sent while another calls Answers.
//
// Some commands end the pairing, because the replies no longer follow from the commands: CLIENT REPLY
// OFF and SKIP, MONITOR, SYNC, and a subscription inside MULTI.
type Pairing struct {
	mu             sync.Mutex
	sent, answered int64
	end            int64  // the first command that is not paired; 0 if there is none
	modes          []mode // unanswered commands that change how the server replies
	subscriptions  Subscriptions
}

type mode struct {
	number int64
	name   string
	left   int // see Subscriptions.Read
}

// Sent counts a command before the server gets it. It returns the number of the command, from 1, or 0
// if its reply will not be found. words must not be empty.
func (p *Pairing) Sent(words [][]byte) int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.end != 0 {
		return 0
	}
	p.sent++
	switch name := modeName(words[0]); name {
	case "":
	case "CLIENT":
		if len(words) == 3 && bytes.EqualFold(words[1], []byte("REPLY")) && !bytes.EqualFold(words[2], []byte("ON")) {
			p.end = p.sent
		}
	case "MONITOR", "SYNC", "PSYNC":
		p.end = p.sent
	default:
		p.modes = append(p.modes, mode{p.sent, name, len(words) - 1})
	}
	if p.end != 0 {
		return 0
	}
	return p.sent
}

// modeName returns the name of a command in upper case if it may change how the server replies.
func modeName(word []byte) string {
	for _, name := range [...]string{"CLIENT", "MONITOR", "SYNC", "PSYNC", "HELLO", "RESET"} {
		if len(word) == len(name) && strings.EqualFold(string(word), name) {
			return name
		}
	}
	if len(word) < len("SUBSCRIBE") || len(word) > len("PUNSUBSCRIBE") {
		return ""
	}
	if name := strings.ToUpper(string(word)); Subscribes(name) {
		return name
	}
	return ""
}

// Answers returns the number of the command that the next reply completes, or 0 for a message. A long
// reply may be cut off.
func (p *Pairing) Answers(reply []byte) int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended() {
		return 0
	}
	var other mode
	oldest := &other
	if len(p.modes) > 0 && p.modes[0].number == p.answered+1 {
		oldest = &p.modes[0]
	}
	message, confirmed := p.subscriptions.Read(reply, oldest.name, &oldest.left)
	if message && !confirmed || p.answered == p.sent {
		return 0
	}
	p.answered++
	if oldest.number == 0 {
		return p.answered
	}
	switch {
	case string(reply) == Queued:
		p.end = p.answered + 1
	case oldest.name == "HELLO":
		p.subscriptions.Greeted(reply)
	case oldest.name == "RESET" && reply[0] == '+':
		p.subscriptions = Subscriptions{}
	}
	p.modes = p.modes[1:]
	return p.answered
}

// Next returns the number of the oldest unanswered command, or of the next one to be sent.
func (p *Pairing) Next() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.answered + 1
}

// Ended reports whether no further reply can be paired.
func (p *Pairing) Ended() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.ended()
}

func (p *Pairing) ended() bool { return p.end != 0 && p.answered+1 >= p.end }
