package history

// Effects of faults. A fault declares its effects, so that the checker need not know every kind of
// fault.
const (
	StopsHost          = "stops-host" // the host resumes later and does not notice the pause
	EndsHost           = "ends-host"
	StopsNode          = "stops-node" // connections stay open, but the node does not answer
	EndsNode           = "ends-node"
	RestartsNode       = "restarts-node" // with EndsNode: the server starts again by itself, so it needs no repair
	SlowsNode          = "slows-node"
	RefusesWrites      = "refuses-writes"
	LosesState         = "loses-state"       // a server may forget keys
	ShiftsClock        = "shifts-clock"      // the clock of a server is wrong
	ShiftsHostClock    = "shifts-host-clock" // the clock of a host is wrong
	CutsLinks          = "cuts-links"        // no message arrives
	DelaysMessages     = "delays-messages"
	AddsLatency        = "adds-latency" // with DelaysMessages: each delay is so short that a lock must bear it
	BreaksConnections  = "breaks-connections"
	CutsReplication    = "cuts-replication" // a replica does not receive later keys
	ReplacesMaster     = "replaces-master"
	IsolatesMaster     = "isolates-master"     // the old master still grants locks after a new one was chosen
	StrandsConnections = "strands-connections" // old connections stay with the old master until the end of the run
)

// Effects of faults of the database that stores the resource. They leave the lock alone.
const (
	LosesReply       = "loses-reply" // a write takes effect, and its worker gets an error
	EndsResource     = "ends-resource"
	ReplacesResource = "replaces-resource" // a replica takes over, and may lack acknowledged writes
)
