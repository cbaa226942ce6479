package history

import "lockchaos/internal/text/redact"

// NoteSent tells package redact what the lock of an adapter has sent, because reports quote it. A recorder does that by itself.
func (h *History) NoteSent() {
	if h.Header.System != External {
		return
	}
	for i := range h.Events {
		h.Events[i].noteSent()
	}
}

func (e *Event) noteSent() {
	redact.OwnName(e.Lock)
	switch {
	case e.Owner != "":
		redact.Sent(e.Owner)
	case e.Can != nil:
		redact.Sent(e.Can.Key)
	case e.Code == CodeCommand, e.Code == CodeOtherKey:
		redact.Sent(e.Text, e.Script)
	}
}
