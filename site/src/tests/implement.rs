//! The "Implement it" sections.

use super::*;

#[test]
fn every_task_page_has_its_programming_task_before_the_recap() {
    let root = project();
    let (pages, _) = page::read_all(&root.join("docs"));
    let runs = Runs::default();
    let references = References { pages: &pages, runs: &runs, root: &root, searches: false };
    for page in pages.iter().filter(|page| page.kind == Kind::Task) {
        let (mut body, mut complaints) = body::read_body(page, &references);
        let task = crate::implement::insert(page, &mut body, &references, &mut complaints);
        assert!(complaints.is_empty(), "{}", listed(&complaints));
        let task = task.unwrap_or_else(|| panic!("{} has no file in program/tasks", page.path));
        let ids: Vec<&str> = body.sections.iter().map(|section| &*section.id).collect();
        assert!(ids.windows(2).any(|pair| pair == ["implement-it", "recap"]), "{ids:?}");

        let html = html::page(page, &body, &references, &mut Figures::default(), "");
        let parts = [
            format!("lab.html#/program/task/{}/javascript", task.number),
            task.specification,
            format!("program check --task {0} -- python3 task{0}/main.py", task.number),
            body::escaped(&task.answer.python),
            body::escaped(&task.answer.javascript),
            r#"<h2 id="recap">"#.into(),
        ];
        let offsets = parts.map(|part| html.find(&part).unwrap_or_else(|| panic!("no `{part}`")));
        assert!(offsets.is_sorted(), "{}", page.path);
    }
}
