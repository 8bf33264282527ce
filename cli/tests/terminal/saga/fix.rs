//! `coordinator saga fix`.

use std::{fs, process::Command};

use super::{ORDER, REPORT, assert_has, folder, saga, saga_in, template};

/// Returns what `--write` makes of a source.
fn written(test: &str, source: &str) -> String {
    let folder = folder(test, &[("a.yaml", source)]);
    saga_in(&folder, "fix a.yaml --write").exits(3);
    fs::read_to_string(folder.join("a.yaml")).unwrap()
}

#[test]
fn saga_fix_prints_a_diff_and_changes_the_file_only_with_the_write_flag() {
    let source = format!("# A comment.\n{ORDER}");
    let folder = folder("fix", &[("a.yaml", &source)]);
    let read = || fs::read_to_string(folder.join("a.yaml")).unwrap();
    let heard = saga_in(&folder, "fix a.yaml").exits(1);
    assert!(heard.out.starts_with("--- a/a.yaml\n+++ b/a.yaml\n@@ "), "{}", heard.out);
    assert_has(&heard.err, &["Found ", "The edited file:", "add --write"]);
    assert_eq!(read(), source);

    assert_has(&saga_in(&folder, "fix a.yaml --write").exits(3).out, &["Applied "]);
    assert!(read().starts_with("# A comment.\n") && read() != source);
    saga_in(&folder, "check a.yaml").exits(3);
    fs::write(folder.join("a.yaml"), read().replace("REPLACE_WITH_YOUR_TOPIC_ARN", "operators"))
        .unwrap();
    saga_in(&folder, "check a.yaml").exits(0);
    assert_eq!(saga_in(&folder, "fix a.yaml").exits(0).out, "");
    assert_eq!(fs::read_dir(&folder).unwrap().count(), 1);
    saga("fix", "--write", ORDER).is_refused_with(&["needs a file"]);
}

#[test]
fn git_can_apply_the_diff_that_saga_fix_prints() {
    let windows = format!("\u{feff}{}", ORDER.replace('\n', "\r\n"));
    for (name, source) in [("a.yaml", ORDER.trim_end()), ("my sagas/é.yaml", &windows)] {
        let folder = folder("patch", &[(name, source)]);
        fs::write(folder.join("diff"), saga_in(&folder, &format!("fix './{name}'")).exits(1).out)
            .unwrap();
        let mut git = Command::new("git");
        git.current_dir(&folder).env("GIT_CEILING_DIRECTORIES", env!("CARGO_TARGET_TMPDIR"));
        let output = git.args(["-c", "core.autocrlf=false", "apply", "diff"]).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        assert_eq!(
            fs::read_to_string(folder.join(name)).unwrap(),
            written("patch-written", source)
        );
    }
}

#[cfg(unix)]
#[test]
fn saga_fix_keeps_symlinks_and_file_permissions() {
    use std::os::unix::fs::{PermissionsExt, symlink};

    let folder = folder("fix-link", &[("real/a.yaml", ORDER)]);
    let (link, target) = (folder.join("link.yaml"), folder.join("real/a.yaml"));
    symlink("real/a.yaml", &link).unwrap();
    fs::set_permissions(&target, fs::Permissions::from_mode(0o444)).unwrap();
    saga_in(&folder, "fix link.yaml --write").is_refused_with(&["unchanged", "read-only"]);
    assert_eq!(fs::read_to_string(&target).unwrap(), ORDER);

    fs::set_permissions(&target, fs::Permissions::from_mode(0o750)).unwrap();
    saga_in(&folder, "fix link.yaml --write").exits(3);
    assert!(link.is_symlink());
    assert_ne!(fs::read_to_string(&target).unwrap(), ORDER);
    assert_eq!(fs::metadata(&target).unwrap().permissions().mode() & 0o777, 0o750);
}

#[test]
fn saga_fix_exits_with_the_status_of_saga_check_if_it_cannot_fix_the_file() {
    let repeated = "version: 1\ndefaults: { timeout: 5s, retries: 2 }\n\
        steps: { Hold: { idempotent: false, compensation: Release } }";
    let folder = folder("unfixed", &[("a.yaml", repeated), ("b.yaml", REPORT)]);
    for file in ["a.yaml", "b.yaml"] {
        let heard = saga_in(&folder, &format!("fix {file} --write"));
        let check = saga_in(&folder, &format!("check {file}")).exits(heard.status);
        assert_ne!(heard.status, 0);
        let (_verdict, answer) = check.out.lines().next().unwrap().split_once(". ").unwrap();
        assert_has(&heard.out, &[answer]);
    }
}

#[test]
fn saga_fix_changes_only_the_selected_state_machine() {
    let folder = folder("fix-machine", &[("a.yaml", &template(&[ORDER, ORDER]))]);
    assert_has(
        &saga_in(&folder, "check a.yaml --machine M1").out,
        &["a.yaml --machine=M1 --write"],
    );
    saga_in(&folder, "fix a.yaml --machine=M1 --write").exits(3);
    assert_has(&saga_in(&folder, "check a.yaml --machine M1").exits(3).out, &["on 1 caveat"]);
    saga_in(&folder, "check a.yaml --machine M0").exits(1);
}

#[test]
fn suggested_commands_include_the_template_so_they_reproduce_express_workflow_findings() {
    let definition = "StartAt: BookSeat\nStates:\n  \
        BookSeat: { Type: Task, Resource: a, Next: ChargeCard }\n  \
        ChargeCard: { Type: Task, Resource: b, TimeoutSeconds: 400, End: true, Catch: [{ ErrorEquals: [States.ALL], ResultPath: $.e, Next: RefundCard }] }\n  \
        RefundCard: { Type: Task, Resource: c, Next: CancelSeat }\n  \
        CancelSeat: { Type: Task, Resource: d, Next: Failed }\n  \
        Failed: { Type: Fail }\n";
    let express = "Resources:\n  M: { Type: 'AWS::Serverless::StateMachine', Properties: { Type: EXPRESS, DefinitionUri: a.yaml } }";
    let folder = folder("fix-express", &[("a.yaml", definition), ("t.yaml", express)]);
    let report = saga_in(&folder, "check .").exits(1).out;
    assert_has(&report, &["the deadline passes", "saga fix a.yaml --template=t.yaml --write"]);
    let failures = report.lines().filter_map(|it| it.strip_prefix("  When: "));
    for (number, failure) in (1..).zip(failures) {
        let run = saga_in(&folder, &format!("run a.yaml --template=t.yaml --finding {number}"));
        assert_has(&run.out, &[failure]);
    }
    let fixed = saga_in(&folder, "fix a.yaml --template=t.yaml --write").exits(1).out;
    assert_has(
        &fixed,
        &["Applied ", "the deadline passes", "saga run a.yaml --template=t.yaml --finding 1"],
    );
    for wrong in ["a.yaml", "missing.yaml", "-", "."] {
        saga_in(&folder, &format!("run a.yaml --template={wrong}"))
            .is_refused_with(&["found no template"]);
    }
}
