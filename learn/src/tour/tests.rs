use super::*;

fn tour() -> Tour {
    let (run, goal) = ("2pc-commit".into(), "blocked(p1)".into());
    let task = Task { run, goal, may: vec!["crash".into()], points: 3, question: "Why?".into() };
    let contents = [
        Content::Run { run: "2pc-abort".into(), asks: true },
        Content::Comparison("#/compare/2pc-coordinator-crash,3pc".into()),
        Content::Task(task),
    ];
    let scene = |content| Scene { title: "é".into(), text: "Look.".into(), content };
    Tour { title: "Week 3".into(), scenes: contents.map(scene).into() }
}

fn changed(change: fn(&mut Tour, &mut Task)) -> Tour {
    let mut tour = tour();
    let mut task = tour.tasks().next().unwrap().1.clone();
    change(&mut tour, &mut task);
    if let Some(last) = tour.scenes.last_mut() {
        last.content = Content::Task(task);
    }
    tour
}

#[test]
fn a_tour_comes_back_from_its_link() {
    let code = tour().code().unwrap();
    assert_eq!(Tour::parse(&code).unwrap(), tour());
    assert_eq!(Tour::parse(&format!("#{code}")).unwrap(), tour());
}

#[test]
fn a_link_that_is_cut_off_changed_or_of_another_version_says_so() {
    let code = tour().code().unwrap();
    let said = |code: &str| Tour::parse(code).unwrap_err().to_string();
    for cut in 1..code.len() {
        assert!(said(&code[..cut]).contains("damaged"), "{cut}");
    }
    assert!(said("").contains("contains no task"));
    assert!(said("3abc").contains("version `3`"));
    assert!(said(&format!("2{}", "A".repeat(MAX_FILE))).contains("the limit is"));
    let other = if &code[10..11] == "A" { "B" } else { "A" };
    assert!(said(&[&code[..10], other, &code[11..]].concat()).contains("damaged"));
}

#[test]
fn a_tour_beyond_a_limit_is_neither_written_nor_read() {
    for (tour, reason) in [
        (changed(|tour, _| tour.scenes.clear()), "has 0"),
        (changed(|tour, _| tour.scenes = vec![tour.scenes[0].clone(); 21]), "has 21"),
        (changed(|tour, _| tour.title = "é".repeat(81)), "the limit is 80"),
        (changed(|tour, _| tour.scenes[1].text = "x".repeat(801)), "the limit is 800"),
        (changed(|_, task| task.question = "x".repeat(801)), "the limit is 800"),
    ] {
        assert!(tour.code().unwrap_err().to_string().contains(reason), "{reason}");
        let forged = format!("2{}", link_code::encode(&tour));
        assert!(Tour::parse(&forged).unwrap_err().to_string().contains(reason), "{reason}");
    }
}

#[test]
fn a_task_link_is_a_tour_of_one_scene() {
    let code =
        "1KgSvDgoycGMtY29tbWl0G2Jsb2NrZWQocDEpIGFuZCBibG9ja2VkKHAxKQAARXZlcnlib2R5IHZvdGVzIFlFUw";
    let (run, goal) = ("2pc-commit".into(), "blocked(p1) and blocked(p1)".into());
    let task = Task { run, goal, points: 1, ..Task::default() };
    assert_eq!(
        Tour::parse(code).unwrap(),
        Tour::of_task("Everybody votes YES", String::new(), task)
    );
}

#[test]
fn only_what_is_graded_changes_the_checksum() {
    let is_same = |change| changed(change).checksum() == tour().checksum();
    assert!(is_same(|tour, task| (tour.title, task.points) = ("New".into(), 9)));
    assert!(is_same(|tour, _| drop(tour.scenes.remove(0))));
    assert!(is_same(|_, task| task.goal = " blocked( p1 )".into()));
    let ordered = changed(|_, task| task.may.push("drop".into())).checksum();
    assert_eq!(changed(|_, task| task.may.insert(0, "drop".into())).checksum(), ordered);
    assert!(!is_same(|_, task| task.goal = "down".into()));
    assert!(!is_same(|_, task| task.may.clear()));
    assert!(!is_same(|_, task| task.run = "2pc-abort".into()));
}

#[test]
fn an_address_names_its_scene_and_its_answer() {
    for (text, scene, answer) in [("2a", 0, None), ("2a/3", 2, None), ("2a/2~1b", 1, Some("1b"))] {
        let address = Address { tour: "2a", scene, answer };
        assert_eq!((Address::parse(text), address.to_string()), (address, text.into()));
    }
    assert_eq!(["2a/0", "2a/x", "2a/"].map(|text| Address::parse(text).scene), [0; 3]);
}
