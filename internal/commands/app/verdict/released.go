package verdict

import (
	"cmp"
	"encoding/json"
	"strings"
)

// UnmarshalJSON implements json.Unmarshaler. Releases up to 0.11.0 showed the crossed order only by the name of a stop.
// Up to 0.12.0, each stop was one of Overlap.
func (s *Stop) UnmarshalJSON(text []byte) error {
	type plain Stop
	if err := json.Unmarshal(text, (*plain)(s)); err != nil {
		return err
	}
	s.Crossed = s.Crossed || strings.HasPrefix(s.At, "with both copies before ")
	s.Fault = cmp.Or(s.Fault, Overlap)
	return nil
}
