package trial

import (
	"slices"

	"lockchaos/checker/facts"
)

// Jobs says what a fault of the database did to the jobs.
type Jobs struct {
	// Retried counts the jobs that a worker finished again, although their first write had taken effect.
	Retried int `json:"retried"`
	// Twice counts the jobs that took effect more than once, and Lost those that were acknowledged and are gone.
	Twice int `json:"twice"`
	Lost  int `json:"lost"`
}

// Add adds the jobs of another trial.
func (n *Jobs) Add(more Jobs) {
	n.Retried, n.Twice, n.Lost = n.Retried+more.Retried, n.Twice+more.Twice, n.Lost+more.Lost
}

// AreDamaged reports whether a job did not take effect exactly once.
func (n Jobs) AreDamaged() bool { return n.Twice+n.Lost > 0 }

// setDatabaseAside removes the faults of the database from the parts of a combination, because they leave the lock
// and its outcome alone.
func (f *fault) setDatabaseAside() {
	for _, p := range f.parts {
		if p.HitsDatabase() {
			f.database = append(f.database, p)
		}
	}
	if len(f.database) < len(f.parts) {
		f.parts = slices.DeleteFunc(f.parts, (*facts.Fault).HitsDatabase)
	}
}

func (f *fault) hitsOnlyDatabase() bool { return f.parts[0].HitsDatabase() }

// jobsOf returns nil for a trial that leaves the database alone.
func (j *Judge) jobsOf(f *fault) *Jobs {
	if f.database == nil {
		return nil
	}
	var n Jobs
	for _, job := range j.lock.Resource.Jobs {
		if !job.WasRetried() && !job.IsRepeated() && !job.IsLost() || j.hitBy(job) != f {
			continue
		}
		if job.WasRetried() {
			n.Retried++
		}
		if job.IsRepeated() {
			n.Twice++
		} else if job.IsLost() {
			n.Lost++
		}
	}
	return &n
}

// hitBy returns the last trial of the database that began before the deciding write of a job, or else the first.
func (j *Judge) hitBy(job *facts.Job) (last *fault) {
	write := job.Acknowledged()
	if len(job.Stored) > 0 {
		write = job.Stored[0]
	}
	for _, f := range j.faults {
		if f.database != nil && (last == nil || f.start() != nil && f.start().Seq < write.Call.Seq) {
			last = f
		}
	}
	return last
}
