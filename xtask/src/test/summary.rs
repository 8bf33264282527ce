//! The table and the totals at the end of a run.
use std::fmt;
use std::time::Duration;

use super::{Counts, Level, Outcome, Report, STEPS, Step};
use crate::setup::shown;

pub(super) struct Summary<'a> {
    pub(super) reports: &'a [Report],
    pub(super) elapsed: Duration,
    /// Whether a skipped step counts as a failure.
    pub(super) is_ci: bool,
}

impl Summary<'_> {
    pub(super) fn has_passed(&self) -> bool {
        self.failed().is_empty()
    }

    fn failed(&self) -> Vec<&'static str> {
        let has_failed = |report: &&Report| match report.outcome {
            Outcome::Passed => false,
            Outcome::Skipped(_) => self.is_ci,
            Outcome::Failed | Outcome::NotRun(_) => true,
        };
        self.reports.iter().filter(has_failed).map(|report| report.name).collect()
    }

    fn write_table(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut row = |cells: [&str; 5]| {
            let [name, elapsed, cpu, tests, result] = cells;
            let line = format!("{name:<10} {elapsed:>12} {cpu:>12} {tests:>6}  {result}");
            writeln!(f, "{}", line.trim_end())
        };
        row(["Step", "Elapsed", "CPU", "Tests", "Result"])?;

        let cpu = |time: Option<Duration>| time.map_or_default(shown);
        for Report { name, outcome, elapsed, cpu: time, tests } in self.reports {
            let tests = tests.passed + tests.failed;
            let tests = if tests == 0 { String::new() } else { tests.to_string() };
            row([name, &shown(*elapsed), &cpu(*time), &tests, &outcome.to_string()])?;
        }

        let total = self.reports.iter().filter_map(|report| report.cpu).reduce(|a, b| a + b);
        row(["In all", &shown(self.elapsed), &cpu(total), "", ""])
    }

    /// Returns whether a step, or one that replaces it, was selected.
    fn includes(&self, step: &Step) -> bool {
        self.reports.iter().any(|report| report.name == step.name)
            || STEPS.iter().any(|other| other.replaces.contains(&step.name) && self.includes(other))
    }

    /// Lists the steps that were not selected, under the commands that run them.
    fn write_left_out(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let left_out: Vec<&Step> = STEPS.iter().filter(|step| !self.includes(step)).collect();

        for steps in left_out.chunk_by(|one, other| one.level == other.level) {
            let argument = match steps[0].level {
                // A user who names single steps knows the others.
                Level::Playground => return writeln!(f, "\nLeft out: {} steps.", left_out.len()),
                Level::Gate => "--ci",
                Level::All => "--all",
                Level::OnRequest => "STEP",
            };

            writeln!(f, "\nLeft out, and run by `cargo xtask test {argument}`:")?;
            steps.iter().try_for_each(|step| writeln!(f, "  {:<10} {}", step.name, step.what))?;
        }
        Ok(())
    }
}

impl fmt::Display for Summary<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write_table(f)?;
        self.write_left_out(f)?;

        let is_skipped = |report: &Report| matches!(report.outcome, Outcome::Skipped(_));
        if self.is_ci && self.reports.iter().any(is_skipped) {
            writeln!(f, "\nA skipped step counts as a failure, because CI is set.")?;
        }

        let failed = self.failed();
        if !failed.is_empty() {
            writeln!(f, "\nTo rerun the failed steps: cargo xtask test {}", failed.join(" "))?;
        }

        let tests: Counts = self.reports.iter().map(|report| report.tests).sum();
        let passed = self.reports.iter().filter(|it| it.outcome == Outcome::Passed).count();
        let skipped = self.reports.iter().filter(|report| is_skipped(report) && !self.is_ci);
        let skipped: Vec<_> = skipped.map(|report| report.name).collect();

        writeln!(f, "\nTests: {} passed, {} failed", tests.passed, tests.failed)?;
        write!(f, "Steps: {passed} passed, {} failed, {} skipped", failed.len(), skipped.len())?;
        if !skipped.is_empty() {
            write!(f, " ({})", skipped.join(", "))?;
        }
        Ok(())
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Passed => f.write_str("passed"),
            Self::Skipped(advice) => write!(f, "skipped: {advice}"),
            Self::Failed => f.write_str("FAILED"),
            Self::NotRun(failed) => write!(f, "NOT RUN, since {failed} failed"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test::{plan, up_to};

    fn summary(reports: &[Report], is_ci: bool) -> Summary<'_> {
        Summary { reports, elapsed: Duration::from_secs(70), is_ci }
    }

    fn passed_up_to(level: Level) -> Vec<Report> {
        plan(up_to(level)).iter().map(|step| Report::without_run(step, Outcome::Passed)).collect()
    }

    fn report(name: &'static str, outcome: Outcome) -> Report {
        Report { name, ..Report::without_run(&STEPS[0], outcome) }
    }

    #[test]
    fn the_summary_has_the_times_the_counts_and_the_steps_to_rerun() {
        let ran = |name, outcome, failed| Report {
            elapsed: Duration::from_secs(61),
            cpu: Some(Duration::from_secs(45)),
            tests: Counts { passed: 20, failed },
            ..report(name, outcome)
        };
        let reports = [
            ran("native", Outcome::Passed, 0),
            report("go", Outcome::Skipped("install Go".to_owned())),
            ran("page", Outcome::Failed, 1),
            report("e2e", Outcome::NotRun("page")),
        ];

        let text = summary(&reports, false).to_string();
        let table = "\
Step            Elapsed          CPU  Tests  Result
native        1 min 1 s         45 s     20  passed
go                0.0 s                      skipped: install Go
page          1 min 1 s         45 s     21  FAILED
e2e               0.0 s                      NOT RUN, since page failed
In all       1 min 10 s   1 min 30 s
";
        assert!(text.starts_with(table), "{text}");
        let end = "test page e2e\n\nTests: 40 passed, 1 failed\nSteps: 1 passed, 2 failed, 1 skipped (go)";
        assert!(text.ends_with(end), "{text}");
    }

    #[test]
    fn a_skip_fails_only_in_ci() {
        let reports = [report("go", Outcome::Skipped("install Go".to_owned()))];
        assert!(summary(&reports, false).has_passed());
        assert!(!summary(&reports, true).has_passed());
    }

    #[test]
    fn each_command_says_what_it_left_out() {
        let lists = |level| {
            let text = summary(&passed_up_to(level), false).to_string();
            ["--ci`:\n  native ", "--all`:\n  page ", "STEP`:\n  play "].map(|it| text.contains(it))
        };

        assert_eq!(lists(Level::Playground), [true, true, true]);
        assert_eq!(lists(Level::Gate), [false, true, true]);
        assert_eq!(lists(Level::All), [false, false, true]);
    }
}
