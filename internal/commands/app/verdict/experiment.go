package verdict

// Experiment is a way to disturb a job. The flag --faults takes these names.
type Experiment string

const (
	Overlap   Experiment = "overlap"    // two copies work at once
	LostReply Experiment = "lost-reply" // a server executes a write, and the connection breaks before the reply
	Kill      Experiment = "kill"       // the job is killed just after a write, and runs again
)

var (
	// Experiments has all experiments, in the order in which they run.
	Experiments = []Experiment{Overlap, LostReply, Kill}
	// DefaultExperiments run unless the user names others.
	DefaultExperiments = []Experiment{Overlap, LostReply}
)

// Describe says where the experiment disturbs the job at a step. This is the value of Stop.At.
func (e Experiment) Describe(at Step) string {
	if e == Overlap {
		return at.String()
	}
	return "after " + at.Text
}
