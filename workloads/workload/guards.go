package workload

import "slices"

// Users may type these names for a guard. Workload.Guard says which form each means.
const (
	Fenced   = "fenced"
	Unfenced = "unfenced"
)

// IdempotencyKey is the name of the counter's Idempotent form.
const IdempotencyKey = "idempotency-key"

// BestGuard returns the fence that also checks reads, or else a guard that needs no token.
func (w Workload) BestGuard(hasTokens bool) string {
	i := slices.IndexFunc(w.Forms, func(f Form) bool { return f.Fence == Fence{Equal: EqualOwn, Reads: true} })
	if i < 0 || !hasTokens {
		i = slices.IndexFunc(w.Forms, func(f Form) bool { return f.Relies == Itself })
	}
	return w.Forms[i].Name
}

// Guard returns the name of the form that a user means. Fenced is the fence that also checks reads, whose name
// depends on the workload. The result is "" if the workload has no such form.
func (w Workload) Guard(typed string) string {
	switch typed {
	case Unfenced:
		return None
	case Fenced:
		if f, _ := w.Form(w.BestGuard(true)); f.Relies == Tokens {
			return f.Name
		}
	}
	f, _ := w.Form(typed)
	return f.Name
}

// Protects reports whether the form promises right data, whatever the lock does.
func (f Form) Protects() bool { return f.Relies == Tokens || f.Relies == Itself }

// Weakness says in a sentence how the form lets data go wrong although the tokens rise, or returns "".
func (f Form) Weakness() string {
	if f.Relies != Tokens || f.Fence.Reads {
		return ""
	}
	return "This fence checks only writes, so an old holder can still write after the new holder has read."
}
