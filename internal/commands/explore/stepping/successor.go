package stepping

// wins is the point after the command with which a follower takes a free lease.
const wins = "wins"

// stopsAsSuccessor may stop a follower that has won, but has no reply yet. It reports whether it did. A stop during
// the first try is not enough: that try often runs inside start, and the kits call stop only after start.
func (b *ballot) stopsAsSuccessor(c *candidate, x *connection, m *command) bool {
	isFollowerInVacancy := c.job() == Campaign && len(b.state.Leaders()) == 0
	point := sameJob{host: c.index, shape: wins}
	if b.offering != newCommands || !isFollowerInVacancy || b.sent[point] >= maxRepeats || !b.mayHaveWon(x, m) {
		return false
	}
	b.sent[point]++
	d := b.chooseFor(c, wins, func(offer offer) { offer(Cancel, NodeSet(1)<<x.node) })
	if d.Kind != Cancel {
		return false
	}
	b.hinder(c, Cancel, "the reply to "+m.title()+" of "+c.name+" is still on its way", raceTime)
	return true
}

func (b *ballot) mayHaveWon(x *connection, m *command) bool {
	if m.step == nil || !m.step.Ran || b.routine[m.shape()] {
		return false
	}
	if s, isSession := x.Conn.(Session); isSession && m.name == "LOCK" {
		return s.Keeps()
	}
	_, changed := b.changeBy(m)
	return changed
}
