package bug

import "encoding/json"

// UnmarshalJSON implements json.Unmarshaler. Releases up to 0.11.0 had the need of a trigger only in its words.
func (t *Trigger) UnmarshalJSON(text []byte) error {
	type plain Trigger
	if err := json.Unmarshal(text, (*plain)(t)); err != nil {
		return err
	}
	switch {
	case t.Needs != "" || t.Kind == "":
	case t.Words == "no fault":
		t.Needs = Nothing
	case t.Kind == "no fault":
		t.Needs = Calls
	case t.Kind == "a race":
		t.Needs = Race
	case t.Kind == "an unreachable server":
		t.Needs = Outage
	default:
		t.Needs = Faults
	}
	return nil
}

// UsualAdvice is for the searches of older releases, which have saved no advice.
func (id Identity) UsualAdvice() (usual Advice) {
	subject, f := split(id.key())
	for _, t := range toDos {
		forTaking := t.text == takeIfFree || t.text == cleanUp
		if t.fact == f && forTaking && takesLock(nil, breach{call: subject}) {
			return t.advice(subject, false)
		}
		if t.fact == f {
			usual = t.advice(subject, false)
		}
	}
	return usual
}
