//! A trial importer, which shows that a format needs only one module and one line in the registry.

use coordinator_workflow::{
    Definition, Failure, FailureKind, Finding, FindingKind, Kind, Role, State, StateId, Task,
    TaskId, Workflow,
};

use crate::{
    Assumptions, Error, Format, Machine, Model, Settings, Verdict,
    edit::{Case, Change},
    import::Imported,
    importer::Importer,
    review,
    yaml::Node,
};

const KEY: &str = "checklist";

/// A list of steps that run in order, can be refused, and have no compensations.
pub(super) struct Checklist;

impl Importer for Checklist {
    fn format(&self) -> Format {
        Format::Saga
    }

    fn detect(&self, root: &Node) -> bool {
        root.get(KEY).is_some()
    }

    fn owns(&self, _: Format, workflow: &Workflow) -> bool {
        workflow.definition().name == KEY
    }

    fn import(&self, root: &Node, _: &Assumptions) -> Result<Vec<Imported>, Error> {
        let steps = root.require(KEY, "the file")?.sequence(KEY)?;
        let mut definition = Definition {
            name: KEY.into(),
            tasks: Vec::new(),
            states: Vec::new(),
            start: StateId(0),
            deadline: None,
            cancellation: None,
        };
        for (index, step) in (0..=u8::MAX).zip(steps) {
            let name = step.name("a step")?;
            let refusal = Failure {
                kind: FailureKind::Refused,
                error: Some("Refused".into()),
                clears: false,
            };
            definition.tasks.push(Task {
                name: name.into(),
                service: name.into(),
                role: Role::Step { pivot: false, optional: false, compensation: None },
                idempotent: None,
                failures: vec![refusal],
                interruptible: false,
                is_check: false,
            });
            let next =
                Some(StateId(u16::from(index) + 1)).filter(|it| usize::from(it.0) < steps.len());
            let kind =
                Kind::Task { task: TaskId(index), retry: Vec::new(), catch: Vec::new(), next };
            definition.states.push(State { name: name.into(), line: step.line, kind });
        }
        Ok(vec![Machine::new(KEY, root.line, Model::Saga(Workflow::new(definition)?)).into()])
    }

    fn advise(&self, workflow: &Workflow, _: &Machine, finding: &Finding) -> String {
        format!("Remove {} from the checklist", workflow.names(finding.applied))
    }

    fn edit(&self, _: &mut Node, _: &Case<'_>, _: Option<bool>) -> Option<Change> {
        None
    }
}

#[test]
fn a_registered_format_is_read_searched_and_advised() {
    let checked = |source| {
        review(source, &Assumptions::default(), Settings::default()).unwrap().machines.remove(0)
    };
    assert_eq!(checked("checklist: [Pay]").verdict, Verdict::Passed);
    let report = checked("checklist:\n- Pay\n- Ship");
    let [defect] = &report.defects[..] else { panic!("{report:?}") };
    assert_eq!((defect.kind, defect.line), (FindingKind::NoCompensation, 2));
    assert!(defect.fix.starts_with("Remove Pay from the checklist"));
}
