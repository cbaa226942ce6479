package results

// SearchFile is the result of one call of chaos explore, in its batch directory.
const SearchFile = "search.json"

// Search describes the search that a run comes from. Manifest.Options then has the lock and the schedule,
// and the run has no scenario file.
type Search struct {
	// Answer says in one sentence what the search has tried and found. Notes name its gaps.
	Answer string   `json:"answer"`
	Notes  []string `json:"notes,omitempty"`
	// Levels has an entry for each number of deviations, from 0.
	Levels []Level `json:"levels"`
	// Deviations is the number of deviations of this run. Finding is the kind of the fault that it shows;
	// it is absent if the run shows none.
	Deviations int    `json:"deviations"`
	Finding    string `json:"finding,omitempty"`
}

// Level counts the schedules with one number of deviations.
type Level struct {
	// Ran counts the schedules with a verdict. Faulty counts those among them that show a fault.
	Ran    int `json:"ran"`
	Faulty int `json:"faulty"`
	// Diverged counts schedules whose hosts did not repeat the steps before a deviation.
	Diverged int `json:"diverged"`
	Unclear  int `json:"unclear"`
	// NotRun is an estimate, because a schedule is known only after the one that it deviates from.
	NotRun int `json:"not_run"`
}

// Total returns the number of all schedules.
func (l Level) Total() int { return l.Ran + l.Diverged + l.Unclear + l.NotRun }
