package resp

import "bytes"

// Replies finds the ends of replies that arrive in parts. It keeps no data of a reply.
type Replies struct {
	open   int    // messages that the current reply still needs
	skip   int    // bytes that the current string still needs
	header []byte // an incomplete line
	nested bool   // the first line of the current reply has been read
}

// Between reports whether the next byte begins a reply.
func (r *Replies) Between() bool { return r.open == 0 && r.skip == 0 && len(r.header) == 0 }

// Next returns the number of bytes in b that belong to the current reply, and whether it ends there.
func (r *Replies) Next(b []byte) (length int, end bool, err error) {
	if r.Between() {
		r.open, r.nested = 1, false
	}
	for at := 0; at < len(b); {
		if r.skip > 0 {
			n := min(r.skip, len(b)-at)
			r.skip, at = r.skip-n, at+n
		} else {
			n := bytes.IndexByte(b[at:], '\n') + 1
			if n == 0 {
				if len(r.header) < longestHeader {
					r.header = append(r.header, b[at:]...)
				}
				return len(b), false, nil
			}
			line := b[at : at+n]
			if len(r.header) > 0 {
				r.header = append(r.header, line...)
				line = r.header
			}
			at += n
			if err := r.line(line); err != nil {
				return at, false, err
			}
			r.header = r.header[:0]
		}
		if r.skip == 0 && r.open == 0 {
			return at, true, nil
		}
	}
	return len(b), false, nil
}

// longestHeader limits the memory for a line. Longer lines are simple strings and errors, which have
// no length to read.
const longestHeader = 64

// line reads the first line of a message.
func (r *Replies) line(line []byte) error {
	nested := r.nested
	r.open, r.nested = r.open-1, true
	switch line[0] {
	case '+', '-', ':', '_', '#', ',', '(':
		return nil
	case '$', '=', '!', '*', '~', '>', '%', '|':
	default:
		return ErrProtocol
	}
	n, _, err := header(line)
	if err != nil || n < 0 { // null
		return err
	}
	switch line[0] {
	case '$', '=', '!':
		r.skip = n + len("\r\n")
	case '%':
		r.open += 2 * n
	case '|': // attributes come before the reply that they belong to
		r.open += 2*n + 1
	case '>':
		r.open += n + extra(nested)
	default:
		r.open += n
	}
	return nil
}
