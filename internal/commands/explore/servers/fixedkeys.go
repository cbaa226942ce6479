package servers

import "lockchaos/internal/commands/explore/stepping"

// sameName is the name of the lock for Subject.SameName.
const sameName = "schedule-0-" + stepping.LockName

// removeFixedKeys removes what an earlier schedule has left. A key that the hosts make at their start stays.
func (s *stage) removeFixedKeys() error {
	if s.schedules == 1 {
		return s.findOwnKeys()
	}
	for node := range s.subject.Nodes {
		for _, key := range s.ownKeys {
			if err := s.control(node).exchange("DEL", key); err != nil {
				return err
			}
		}
	}
	return s.awaitReplica()
}

func (s *stage) findOwnKeys() error {
	for _, key := range s.subject.FixedKeys {
		exists, err := s.cluster.Command(s.ctx, s.serverAt(0), "EXISTS", key)
		if err != nil {
			return err
		}
		if exists == int64(0) {
			s.ownKeys = append(s.ownKeys, key)
		}
	}
	return nil
}
