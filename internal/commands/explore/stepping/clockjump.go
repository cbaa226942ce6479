package stepping

import (
	"cmp"
	"time"

	"lockchaos/checker/election"
)

// Jumping is a Stage on which the wall clocks of PostgreSQL and of all hosts can jump together.
type Jumping interface {
	// Jump moves them ahead. The stage cannot run another schedule afterwards.
	Jump(by time.Duration) error
}

// offerJump lists the only deviation that ends a lease in a row without an error for its leader, as a pause would.
// On Redis, a restart does that.
func (b *ballot) offerJump(offer offer, c *candidate) {
	_, possible := b.stage.(Jumping)
	if possible && c.Leads() && len(b.route.Deviations) == 0 {
		offer(ClockJump, 0)
	}
}

func (b *ballot) jumpClocks() {
	stage, possible := b.stage.(Jumping)
	if !possible || !b.allows(ClockJump) {
		b.giveUp("only PostgreSQL on the virtual clock allows a jump of all clocks")
		return
	}
	b.jumped = true
	b.log.heal(b.log.fault(ClockJump, nil, NodeNames[:1], "all wall clocks jump "+election.Seconds(b.round)+" ahead, as after a pause"))
	b.err = cmp.Or(b.err, stage.Jump(b.round))
	b.joinNext()
}
