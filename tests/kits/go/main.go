// Two-phase commit, presumed nothing: the coordinator logs its decision and resends it until every
// participant has acknowledged it.
package main

type Coordinator struct {
	Process
	Yes, No Set
	Silent  Set // participants that have not acknowledged the decision
}

// OnBoot resumes from the last log record after a crash.
func (c *Coordinator) OnBoot(log []Body) {
	if logged(log, "end") {
		c.State = "END"
	} else if len(log) > 0 {
		c.State = "ABORT"
		if logged(log, "commit") {
			c.State = "COMMIT"
		}
		c.Silent = c.Nodes("participant")
		c.Resend(Body{"type": c.State}, c.Silent...)
		c.Arm("acknowledgements")
	}
}

func (c *Coordinator) OnStart() {
	c.State = "WAIT"
	c.Send(Body{"type": "VOTE-REQ"}, c.Nodes("participant")...)
	c.Arm("votes")
}

func (c *Coordinator) OnMessage(src string, body Body) {
	switch kind := body.Type(); {
	case (kind == "YES" || kind == "NO") && c.State == "WAIT":
		if kind == "YES" {
			c.Yes = c.Yes.With(src)
		} else {
			c.No = c.No.With(src)
		}
		if len(c.missingVotes()) == 0 {
			c.decide()
		}
	case kind == "ACK" && c.decided():
		c.Silent = c.Silent.Without(src)
		if len(c.Silent) == 0 {
			c.end()
		}
	case kind == "INQUIRY" && c.State == "COMMIT":
		c.Send(Body{"type": "COMMIT"}, src)
	case kind == "INQUIRY" && c.State != "WAIT":
		c.Send(Body{"type": "ABORT"}, src)
	}
}

func (c *Coordinator) OnTimeout(timer string, again bool) {
	switch {
	case timer == "votes" && c.State == "WAIT":
		c.decide()
	case timer == "acknowledgements" && c.decided():
		c.Resend(Body{"type": c.State}, c.Silent...)
		c.Rearm("acknowledgements")
	}
}

func (c *Coordinator) Awaits(timer string) []string {
	if timer == "votes" {
		return c.missingVotes()
	}
	return c.Silent
}

func (c *Coordinator) missingVotes() Set {
	return c.Nodes("participant").Without(c.Yes...).Without(c.No...)
}

func (c *Coordinator) decided() bool {
	return c.State == "COMMIT" || c.State == "ABORT"
}

func (c *Coordinator) decide() {
	c.Disarm("votes")
	c.Silent = c.Nodes("participant").Without(c.No...) // NO voters have already aborted
	if len(c.Yes) == len(c.Nodes("participant")) {
		c.Force(Body{"type": "commit"})
		c.State = "COMMIT"
	} else {
		c.Force(Body{"type": "abort"})
		c.State = "ABORT"
	}
	c.Send(Body{"type": c.State}, c.Silent...)
	if len(c.Silent) > 0 {
		c.Arm("acknowledgements")
	} else {
		c.end()
	}
}

func (c *Coordinator) end() {
	c.Disarm("acknowledgements")
	c.Append(Body{"type": "end"})
	c.State = "END"
}

type Participant struct {
	Process
}

func (p *Participant) OnBoot(log []Body) {
	switch {
	case logged(log, "commit"):
		p.State = "COMMITTED"
	case logged(log, "abort"):
		p.State = "ABORTED"
	case logged(log, "prepare"):
		p.State = "READY"
		p.inquire(false)
	}
}

func (p *Participant) OnStart() {
	p.State = "INITIAL"
	p.Arm("request")
}

func (p *Participant) OnMessage(src string, body Body) {
	switch kind := body.Type(); {
	case kind == "VOTE-REQ" && p.State == "INITIAL":
		p.Disarm("request")
		p.State = "PREPARING"
		p.Perform("prepare")
	case kind == "COMMIT" && p.State == "READY":
		p.Disarm("decision")
		p.Force(Body{"type": "commit"})
		p.State = "COMMITTED"
		p.Send(Body{"type": "ACK"}, src)
	case kind == "ABORT" && (p.State == "INITIAL" || p.State == "PREPARING" || p.State == "READY"):
		p.abort()
		p.Send(Body{"type": "ACK"}, src)
	case kind == "VOTE-REQ" && p.State == "UNKNOWN":
		p.Send(Body{"type": "NO"}, src)
	case kind == "ABORT" && p.State == "UNKNOWN":
		p.Send(Body{"type": "ACK"}, src)

	// Answer repeated requests, because the first reply may have been lost.
	case kind == "VOTE-REQ" && p.State == "READY":
		p.Resend(Body{"type": "YES"}, src)
	case kind == "VOTE-REQ" && p.State == "ABORTED":
		p.Resend(Body{"type": "NO"}, src)
	case kind == "COMMIT" && p.State == "COMMITTED", kind == "ABORT" && p.State == "ABORTED":
		p.Resend(Body{"type": "ACK"}, src)
	}
}

func (p *Participant) OnFinished(work, outcome string, step int) {
	if p.State != "PREPARING" {
		return
	}
	if outcome == "yes" {
		p.Force(Body{"type": "prepare"})
		p.Send(Body{"type": "YES"}, p.Nodes("coordinator")...)
		p.State = "READY"
		p.Arm("decision")
	} else {
		p.abort()
		p.Send(Body{"type": "NO"}, p.Nodes("coordinator")...)
	}
}

func (p *Participant) OnTimeout(timer string, again bool) {
	switch {
	case timer == "request" && p.State == "INITIAL":
		p.abort()
	case timer == "decision" && p.State == "READY":
		p.inquire(again)
	}
}

func (p *Participant) Awaits(timer string) []string {
	return p.Nodes("coordinator")
}

func (p *Participant) abort() {
	p.Disarm("request")
	p.Disarm("decision")
	p.Force(Body{"type": "abort"})
	p.State = "ABORTED"
}

func (p *Participant) inquire(again bool) {
	if again {
		p.Resend(Body{"type": "INQUIRY"}, p.Nodes("coordinator")...)
	} else {
		p.Send(Body{"type": "INQUIRY"}, p.Nodes("coordinator")...)
	}
	p.Rearm("decision")
}

func logged(log []Body, kind string) bool {
	for _, record := range log {
		if record.Type() == kind {
			return true
		}
	}
	return false
}

func main() {
	Serve(Program{
		Name:  "Two-phase commit",
		Judge: "commit",
		Roles: map[string]Role{
			"coordinator": {
				Type:    &Coordinator{},
				Initial: "INITIAL",
				States: map[string]string{
					"INITIAL": "not involved, presumes abort",
					"WAIT":    "undecided",
					"COMMIT":  "decided commit, keeps",
					"ABORT":   "decided abort, keeps",
					"END":     "not involved, presumes abort",
				},
				Timers: map[string]int{"votes": 1, "acknowledgements": 1},
			},
			"participant": {
				Type:    &Participant{},
				Initial: "UNKNOWN",
				States: map[string]string{
					"UNKNOWN":   "decided abort", // has not voted YES, so its work is rolled back
					"INITIAL":   "undecided, locks",
					"PREPARING": "undecided, locks",
					"READY":     "in doubt, locks",
					"COMMITTED": "decided commit",
					"ABORTED":   "decided abort",
				},
				Timers: map[string]int{"request": 1, "decision": 1},
			},
		},
		Messages: map[string]string{
			"VOTE-REQ": "voting",
			"YES":      "vote yes",
			"NO":       "vote no",
			"COMMIT":   "decision",
			"ABORT":    "decision",
			"ACK":      "acknowledgement",
			"INQUIRY":  "recovery",
		},
		Records: map[string]string{"prepare": "prepare", "commit": "decision", "abort": "decision", "end": "end"},
	})
}
