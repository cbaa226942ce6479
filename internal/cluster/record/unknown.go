package record

import (
	"fmt"

	"lockchaos/internal/history"
	"lockchaos/internal/protocol/rediscmd"
)

// unknownPart names the part of a command that the table of commands lacks, or returns "".
func unknownPart(c rediscmd.Command) string {
	switch {
	case c.Action == rediscmd.Unknown:
		return fmt.Sprintf("the command %.40s", c.Name)
	case c.Unclear:
		return "an option of " + c.Name
	}
	return ""
}

// giveUp records that the run proves nothing, unless unknown is empty. A guess about the command
// could blame the wrong party.
func (s *Server) giveUp(unknown string) {
	if unknown != "" {
		s.gaveUp.Do(func() {
			s.Rec.Put(&history.Event{Kind: history.Shortage, Text: fmt.Sprintf("%s ran %s on the lock, and lockchaos does not know its effect", s.Node, unknown)})
		})
	}
}
