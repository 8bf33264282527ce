//! The Go kit. The test step `go` runs every module named `go`, so that the other steps do not need Go.

use std::fs;

use serde_json::{Value, json};

use super::{Instance, Project, check_example, compiled::run_edited, full_check::check_starter};

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_go_example_checks_like_the_lab_2pc_template_and_reports_a_planted_bug() {
    let bug = r#"fmt.Println("printed text"); panic("planted")"#;
    check_example("go", r#"c.Append(Body{"type": "end"})"#, bug);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_go_starter_passes_and_can_declare_assumptions() {
    let fields = r#"Assume: []string{"no crashes"}, Retriable: []int{2}, Judge:"#;
    check_starter("go", &[("Judge:", fields)]);
}

/// Changes values through one name in `OnStart`, and reads them through another.
const GO: &str = r#"package main

import "fmt"

type Vote struct{ Count int }

type Participant struct {
	Process
	Rest, All    []int
	Yes, Voted   map[string]bool
	First, Again *Vote
	Current      *Vote
	Votes        []Vote
	Rounds       map[string]map[string]bool
	Skipped      int            `json:"-"`
	Empty        map[string]int `json:",omitempty"`
	Number       any
	Arrivals     Set
	Pending      Body
	Polls        int
}

func (p *Participant) OnBoot(log []Body) {
	p.All, p.Yes, p.First, p.Votes = []int{1, 2, 3}, map[string]bool{}, &Vote{}, []Vote{{}, {}}
	p.Rest, p.Voted, p.Again, p.Current = p.All[1:], p.Yes, p.First, &p.Votes[1]
	p.Rounds = map[string]map[string]bool{"WAIT": p.Yes}
	p.Skipped, p.Empty, p.Number, p.Arrivals = 4, map[string]int{}, 5, Set{"p2", "p1", "p2"}
	p.Pending = Body{"type": "M", "to": Set{"p1"}}
}

func (p *Participant) OnStart() {
	p.Rest[0], p.Voted["p1"], p.Again.Count, p.Current.Count, p.Empty["a"] = 9, true, 6, 7, 8
	p.report(fmt.Sprint(p.All, p.Yes, p.Rounds, *p.First, p.Votes, p.Skipped, p.Number == 5, p.Arrivals, p.Polls))
}

func (p Participant) report(text string) { p.Send(Body{"type": "M", "seen": text}, "p1") }

func (p *Participant) Awaits(timer string) []string {
	p.Polls++
	return nil
}

func main() {
	role := Role{&Participant{}, "A", map[string]string{"A": "undecided"}, map[string]int{"t": 1}}
	Serve(Program{Name: "Test", Judge: "commit", Roles: map[string]Role{"participant": role}})
}
"#;

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_go_kit_preserves_aliasing_types_and_fields_that_plain_json_would_lose() {
    let project = Project::new("go", "preserved");
    fs::write(project.main(), GO).unwrap();
    let mut instance = Instance::start(&project.build());
    assert_eq!(instance.exchange(&json!({ "hello": 1 }))["log"], "full");
    let booted = instance.ask(&Value::Null, &json!({ "boot": [] }));
    let reply = instance.ask(&booted["state"], &json!({ "start": true }));
    let seen = "[1 9 3] map[p1:true] map[WAIT:map[p1:true]] {6} [{0} {7}] 4 true [p2 p1 p2] 1";
    assert_eq!(reply["do"][0]["body"]["seen"], seen, "{booted}\n{reply}");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_go_kit_reports_handlers_that_would_have_no_effect() {
    for (method, message) in [
        ("(p *Participant) OnMesage(", "Participant.OnMesage is never called"),
        ("(p *Participant) onMessage(", "Participant.onMessage is never called"),
        ("(p Participant) OnMessage(", "Participant.OnMessage changes only a copy"),
    ] {
        let (line, text) = run_edited(
            &Project::new("go", "handlers"),
            &[("(p *Participant) OnMessage(", method)],
            2,
        );
        assert!(text.contains(&format!("main.go:{line}: {message}")), "{text}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_go_kit_reports_fields_that_cannot_be_saved() {
    let field = "Yes, No Set";
    let stored = ("c.State = \"WAIT\"", "c.State, c.Last = \"WAIT\", c.Yes");
    for (edits, status, message) in [
        (&[(field, "Yes, No Set; State string")][..], 2, "Coordinator.State hides"),
        (&[(field, "Yes, No Set `json:\"votes\"`")], 2, "coordinator.No is saved as \"votes\""),
        (&[(field, "Yes, No Set; Last any"), stored], 1, "Last holds a main.Set in an interface"),
    ] {
        let (_, text) = run_edited(&Project::new("go", "fields"), edits, status);
        assert!(text.contains(message), "{text}");
    }
}
