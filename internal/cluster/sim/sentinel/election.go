package sentinel

import (
	"time"

	"lockchaos/internal/cluster/timers"
)

// Question is SENTINEL IS-MASTER-DOWN-BY-ADDR. With a Candidate, it also asks for a vote.
type Question struct {
	Master, Candidate string
	Epoch             int
}

// Answer is the reply to a Question.
type Answer struct {
	isDown bool
	vote   vote
}

type vote struct {
	leader string
	epoch  int
}

// Answer says whether this Sentinel misses the master, too.
func (s *Sentinel) Answer(q Question) (a Answer) {
	if q.Master != s.Master {
		return a
	}
	a.isDown = s.master.isDown && !s.inTilt()
	if q.Candidate != "" {
		a.vote = s.voteFor(q.Candidate, q.Epoch)
	}
	return a
}

// desync is the longest random time that a Sentinel adds to its wait for the next election.
const desync = time.Second

// voteFor gives the one vote of an epoch to the first candidate that asks. The voter then begins no failover of its own
// for two failover timeouts.
func (s *Sentinel) voteFor(candidate string, epoch int) vote {
	s.Epoch = max(s.Epoch, epoch)
	if s.vote.epoch >= epoch || s.Epoch > epoch {
		return s.vote
	}
	s.vote = vote{candidate, epoch}
	if candidate != s.Name {
		s.lastAttempt = s.now().Add(s.net.Jitter(desync))
	}
	return s.vote
}

// askOthers asks once in each period while this Sentinel misses the master. An answer counts for five periods.
func (s *Sentinel) askOthers(now instant, atOnce bool) {
	q := Question{Master: s.Master, Epoch: s.Epoch}
	if s.failover.step != idle {
		q.Candidate = s.Name
	}
	for _, p := range s.others {
		age := now.Sub(p.answered)
		if age > 5*s.Ask {
			p.answer = Answer{}
		}
		isDue := atOnce || age >= s.Ask && now.Sub(p.asked) >= s.Ask
		if !s.master.isDown || p.isRefusing || !isDue {
			continue
		}
		p.asked = now
		s.net.Ask(p.name, q, func(a Answer) {
			p.answered, p.answer.isDown = s.now(), a.isDown
			if a.vote.leader != "" {
				p.answer.vote = a.vote
			}
		})
	}
}

func (s *Sentinel) checkQuorum() {
	missing := 1
	for _, p := range s.others {
		if p.answer.isDown {
			missing++
		}
	}
	s.isAgreedDown = s.master.isDown && missing >= timers.Quorum
}

// isElected counts the votes. A candidate that has not voted yet joins the leading one, or else votes for itself.
func (s *Sentinel) isElected() bool {
	votes, leading := map[string]int{}, s.Name
	for _, p := range s.others {
		if v := p.answer.vote; v.leader != "" && v.epoch == s.Epoch {
			votes[v.leader]++
			if votes[v.leader] > votes[leading] {
				leading = v.leader
			}
		}
	}
	if own := s.voteFor(leading, s.failover.epoch); own.epoch == s.failover.epoch {
		votes[own.leader]++
	}
	majority := (len(s.others)+1)/2 + 1
	return votes[s.Name] >= max(majority, timers.Quorum)
}
