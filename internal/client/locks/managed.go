package locks

// managed is the same lock as sentinel. Its client knows one address, and learns nothing of a failover.
func managed() System {
	s := sentinel()
	s.Name = "managed"
	s.About = "like single, on a primary with a replica behind one address, as in a managed service; the option wait makes each acquire wait for the replica"
	s.Replicas, s.Sentinels, s.OneAddress = 1, 0, true
	return s
}
