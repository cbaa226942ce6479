// Package progress shows how far a command has come. A command says what is done, what is planned and what it is
// doing. This package estimates the time left, redraws a terminal, and writes a line into a log twice a minute.
package progress

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"

	"lockchaos/internal/report/document"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/excerpt"
)

const (
	redrawEvery = 100 * time.Millisecond
	logEvery    = 30 * time.Second
	barWidth    = 24
)

// Status is the state of a command. Without planned work, the display has no bar and no time left.
type Status struct {
	Work
	// Counts, such as "3 of 7 done", replaces the percentage.
	Counts string
	// Doing says in sentences what happens now.
	Doing string
	// Only a terminal shows Hint and Table. It leaves out a table that does not fit.
	Hint  string
	Table *document.Table
}

// Display shows a Status from Show until Clear. Its methods may be called concurrently.
type Display struct {
	to      io.Writer
	columns int

	mu                 sync.Mutex
	status             Status
	estimate           estimate
	bar                bar
	isShown, isTicking bool
	frame              string // on the terminal now
	logged             time.Time
}

// New returns a display whose first step has begun. columns is the width of a terminal, or 0 for a log.
func New(to io.Writer, columns int, first Pace) *Display {
	d := &Display{to: cmp.Or(to, io.Discard), columns: columns, bar: bar{began: time.Now()}, logged: time.Now()}
	d.Begin(first)
	return d
}

// Begin starts a step whose pace has nothing to do with that of the last one.
func (d *Display) Begin(p Pace) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.estimate = estimate{pace: p, began: time.Now(), moved: time.Now()}
	d.bar.share = 0 // an earlier step may have taken itself for the last
}

// Show replaces the status. It is cheap, because only a timer redraws.
func (d *Display) Show(s Status) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.status, d.isShown = s, true
	d.estimate.advance(s.Work, time.Now())
	if !d.isTicking {
		d.tick()
	}
}

// Clear ends the display until the next Show. Call it before other output goes to the terminal.
func (d *Display) Clear() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.isShown = false
	d.draw("")
}

// Say writes a line that stays.
func (d *Display) Say(line string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.draw("")
	fmt.Fprintln(d.to, line)
}

// Log is Say for a line that only a log needs, because a terminal shows the same in its status.
func (d *Display) Log(line string) {
	if d.columns == 0 {
		d.Say(line)
	}
}

// tick writes the status, and repeats itself until Clear. The caller must hold mu.
func (d *Display) tick() {
	if d.isTicking = d.isShown; !d.isShown {
		return
	}
	if head := d.head(); d.columns > 0 {
		d.draw(d.frameWith(head))
	} else if time.Since(d.logged) >= logEvery {
		d.logged = time.Now()
		fmt.Fprintln(d.to, strings.TrimSpace(head+" "+clean.Text(d.status.Doing)))
	}
	time.AfterFunc(redrawEvery, func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.tick()
	})
}

// head moves the bar, and says how much is done and how long the rest takes.
func (d *Display) head() string {
	if d.status.Planned == 0 && d.status.After == 0 {
		return ""
	}
	rest := ""
	if left := d.estimate.left(time.Now()); left > 0 {
		d.bar.fill(time.Now(), left)
		rest = ", " + d.estimate.words(left)
	}
	return cmp.Or(d.status.Counts, fmt.Sprintf("%d %% done", int(100*d.bar.share))) + rest + "."
}

// frameWith returns the lines for a terminal. No line may wrap or scroll away, or draw could not erase it.
func (d *Display) frameWith(head string) string {
	text := strings.TrimSpace(d.status.Doing+" "+d.status.Hint) + "\n"
	if filled := int(barWidth * d.bar.share); head != "" {
		text = "[" + strings.Repeat("#", filled) + strings.Repeat("-", barWidth-filled) + "] " + head + "\n" + text
	}
	if d.status.Table != nil {
		var table strings.Builder
		_ = document.Document{Blocks: []document.Block{*d.status.Table}}.Terminal(&table, document.Screen, d.columns-1) // a Builder takes everything
		if all := table.String() + "\n" + text; strings.Count(all, "\n") < d.rows() {
			text = all
		}
	}
	var frame strings.Builder
	for line := range strings.Lines(clean.Text(text)) {
		frame.WriteString(excerpt.Cut(strings.TrimSuffix(line, "\n"), d.columns-1) + "\n")
	}
	return frame.String()
}

func (d *Display) rows() int {
	if f, isFile := clean.Behind(d.to).(*os.File); isFile {
		if _, height, err := term.GetSize(int(f.Fd())); err == nil && height > 0 {
			return height
		}
	}
	return 24
}

// draw writes a frame over the last one.
func (d *Display) draw(frame string) {
	if frame == d.frame {
		return
	}
	erase := ""
	if d.frame != "" { // line by line: tmux keeps a screen that is cleared at once
		erase = "\r" + strings.Repeat("\x1b[A\x1b[2K", strings.Count(d.frame, "\n"))
	}
	fmt.Fprint(clean.Behind(d.to), erase+frame) // one write, so that nothing flickers; a Screen would remove the codes
	d.frame = frame
}
