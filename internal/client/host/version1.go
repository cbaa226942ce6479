package host

// Version1 returns the same configuration for a host of protocol 1. Such a host knows no password, so
// its links must log in for it.
func (i Init) Version1() Init {
	i.Version, i.Password, i.Stepped = 1, "", false
	return i
}

// ofVersion1 reports whether only protocol 1 has this event. The harness ignores it, because it now
// observes the servers and the processes itself.
func (e Event) ofVersion1() bool { return e.Event == "trace" || e.Event == "stall" }
