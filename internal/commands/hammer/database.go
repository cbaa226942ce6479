package hammer

import (
	"cmp"
	"slices"

	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/nearest"
	"lockchaos/workloads"
)

// This file plans the faults of the database. They test the guard, so one lock is enough for them.

// chooseResource checks the faults of the database, and selects the server that they need.
func (p *Plan) chooseResource(o request) error {
	servers := []string{scenario.ResourceRedis, scenario.ResourcePostgres}
	if o.Resource.Given && !slices.Contains(servers, o.Resource.Value) {
		return input.BadValue("resource", "%q%s", o.Resource.Value, nearest.Instead(o.Resource.Value, servers))
	}
	isPostgres := o.Resource.Value == scenario.ResourcePostgres
	for _, k := range p.kinds {
		switch part := k.DatabasePart(); {
		case part == nil:
		case !p.settings.IsCounter():
			return input.BadValue("faults", "%s: it needs the workload %s, not %s. To test your own job, use chaos app --twice", k.Name, workloads.Default().Name, p.settings.Workload)
		case !part.NeedsPostgres:
		case p.world == scenario.Simulation || p.world == scenario.Remote && part != catalogue.DatabaseRestart:
			return input.BadValue("faults", "%s: it needs a real PostgreSQL on this machine, so it cannot run with --on %s. Use --on local", k.Name, p.world)
		case o.Resource.Value == scenario.ResourceRedis:
			return input.BadValue("resource", "%s: %s needs %s", o.Resource.Value, part.Name, scenario.ResourcePostgres)
		default:
			isPostgres = true
		}
	}
	switch {
	case !isPostgres:
		return nil
	case p.world == scenario.Simulation:
		return input.BadValue("resource", "postgres: a real PostgreSQL cannot run with --on sim. Use --on local, or leave out --resource")
	case o.Staging != nil:
		return input.BadValue("resource", "postgres: with --redis, the counter is in Redis. To use a private PostgreSQL, leave out --redis")
	case p.workload.Postgres.Value == "":
		return input.BadValue("resource", "postgres: the workload %s runs only on Redis", p.workload.Name)
	}
	p.settings.Resource = scenario.ResourcePostgres
	return nil
}

// withDatabaseParts adds the fault of the database in each combination by itself, because another entry may hide its harm.
func withDatabaseParts(kinds []*catalogue.Fault) []*catalogue.Fault {
	return lists.Distinct(append(kinds, lists.NonZero(lists.Map(kinds, (*catalogue.Fault).DatabasePart)...)...))
}

func isOfDatabase(k *catalogue.Fault) bool { return k != nil && k.OfDatabase }

// chooseDatabaseLock gives the faults of the database to the first lock. If there are no other faults, it keeps only the
// user's first lock.
func (p *Plan) chooseDatabaseLock() {
	if len(p.kinds) > 0 && len(p.kindsWhere(isOfDatabase)) == len(p.kinds) {
		p.locks = []*lock{cmp.Or(lists.Find(p.locks, func(l *lock) bool { return !l.isBeside }), p.locks[0])}
	}
	for _, l := range p.locks[1:] {
		l.skipsDatabase = true
	}
}

// meetsDatabase reports whether a lock gets a fault of the database, alone or in a combination.
func (p *Plan) meetsDatabase(l *lock) bool {
	return slices.ContainsFunc(p.kinds, func(k *catalogue.Fault) bool { return k.DatabasePart() != nil && k.AppliesTo(l.target()) })
}

// databaseRounds gives each fault of the database a short round of its own.
func (m *scripted) databaseRounds() []round {
	return lists.Map(m.kindsWhere(isOfDatabase), func(k *catalogue.Fault) round { return m.roundOf(k, 0) })
}
