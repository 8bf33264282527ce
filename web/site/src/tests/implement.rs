//! The "Implement it" sections.

use coordinator_program::{Language, Task};

use super::*;

#[test]
fn every_task_page_has_its_programming_task_before_the_recap() {
    let root = project();
    let (pages, _) = page::read_all(&root);
    let runs = Runs::default();
    let references = References { pages: &pages, runs: &runs, root: &root, searches: false };
    for page in pages.iter().filter(|page| page.kind == Kind::Task) {
        let (mut body, mut complaints) = body::read_body(page, &references);
        let task = crate::implement::insert(page, &mut body, &references, &mut complaints);
        assert!(complaints.is_empty(), "{}", listed(&complaints));
        let task = task.unwrap_or_else(|| panic!("{} has no file in program/tasks", page.path));
        let ids: Vec<&str> = body.sections.iter().map(|section| &*section.id).collect();
        assert!(ids.windows(2).any(|pair| pair == ["implement-it", "recap"]), "{ids:?}");

        let html = html::page(page, &body, None, &references, &mut Figures::default(), "");
        let source = Task::numbered(task.number).unwrap();
        let (specification, _) = crate::implement::Specification::read(source, page, &references);
        assert!(specification.goal.starts_with("<p><strong>Goal:"), "{}", page.path);
        assert!(task.api.contains("<code>"), "{} has no API reference", page.path);
        let parts = [
            specification.goal.clone(),
            format!("lab.html#/program/task/{}/javascript", task.number),
            r##"href="#implement-it-in-rust">Write it in Rust"##.into(),
            r#"id="implement-it-in-rust""#.into(),
            format!("--task {0} --language rust --output task{0}\ncd task{0}", task.number),
            r#"data-live="mark""#.into(),
            "<details><summary>Specification and checks".into(),
            specification.rules.clone(),
            task.api.clone(),
            format!("program check --task {0} -- python3 task{0}/main.py", task.number),
            body::escaped(&task.answer.python),
            body::escaped(&task.answer.javascript),
            body::escaped(source.answer(Language::Rust)),
            r#"<h2 id="recap">"#.into(),
        ];
        let offsets = parts.map(|part| html.find(&part).unwrap_or_else(|| panic!("no `{part}`")));
        assert!(offsets.is_sorted(), "{}", page.path);

        let file: serde_json::Value = crate::implement::json(&task).unwrap().parse().unwrap();
        let checklist = &file["checklist"];
        assert!(checklist["context"].as_str().unwrap().starts_with("<p>"), "{}", page.path);
        let lines = specification.rules.matches("</strong> → ").count();
        assert_eq!(checklist["lines"].as_array().unwrap().len(), lines, "{}", page.path);
    }
}

#[test]
fn the_outline_of_the_course_matches_its_pages() {
    let (pages, _) = page::read_all(&project());
    let of_kind = |kind| pages.iter().filter(move |page| page.kind == kind);
    let tasks: Vec<_> = of_kind(Kind::Task).map(|it| (it.front.number, &*it.slug)).collect();
    let lessons = Lesson::all().iter();
    let outline: Vec<_> = lessons.clone().map(|it| (Some(u32::from(it.number)), it.page)).collect();
    assert_eq!(tasks, outline);

    let stages: Vec<_> = of_kind(Kind::Stage).map(|it| (&*it.slug, &*it.front.needs[0])).collect();
    let outline: Vec<_> =
        lessons.flat_map(|it| it.all_stages().map(|stage| (stage, it.page))).collect();
    assert_eq!(stages, outline);
}
