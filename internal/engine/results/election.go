package results

import "time"

// Election has the worst times of a leader election, among the schedules with at most one fault.
type Election struct {
	TwoLeaders Longest `json:"two_leaders"`
	NoLeader   Longest `json:"no_leader"`
	// Partial is set if some of these schedules did not run, so the times may be longer.
	Partial bool `json:"partial,omitempty"`
}

// Longest is the longest time that a state has lasted. It is empty if the state never occurred.
type Longest struct {
	Lasted time.Duration `json:"lasted"`
	// Endless is set if the state had not ended by then.
	Endless bool `json:"endless,omitempty"`
	// Fault says in words what has led to it. Only is the value of --only that selects its schedule.
	Fault string `json:"fault,omitempty"`
	Only  string `json:"only,omitempty"`
}
