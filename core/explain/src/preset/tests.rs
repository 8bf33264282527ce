use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Draft, LIBRARY, entry},
};

use super::*;

fn draft(id: &str) -> Draft {
    let (protocol, variant) = ProtocolId::variant(id).unwrap();
    Draft { options: protocol.info().options_of(variant), ..Draft::new(protocol, 3) }
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_case_grows_to_the_size_that_its_options_need() {
    let cases = cases::all(&entry("course-19-2-5-faster").unwrap().scenario());
    assert_eq!(cases.iter().map(|it| it.votes.len()).collect::<Vec<_>>(), [2]);
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_built_in_saga_can_stall_half_done() {
    let variants = ProtocolId::all().flat_map(|protocol| protocol.info().variants);
    let library = LIBRARY.iter().map(|entry| (entry.id, entry.scenario()));
    for (id, saga) in variants.map(|it| (it.id, draft(it.id).build().unwrap())).chain(library) {
        if saga.info().family != ProtocolFamily::Saga || cases::is_users_saga(&saga) {
            continue;
        }
        for case in cases::all(&saga) {
            let stall = Stall::find(&simulate(&saga), &case).expect(id);
            assert_eq!(stall.is_half_done, saga.votes.len() > 1, "{id}");
        }
    }
}

#[test]
fn three_leaders_are_searched_as_two() {
    let mut draft = draft("paxos-commit-replicated").with_option("faults", 2);
    draft.votes.truncate(1);
    let scenario = draft.build().unwrap();

    let cases = cases::all(&scenario);
    let changes = cases::changes(&scenario, &cases[0]);
    assert!(changes.iter().any(|it| it.to_string() == "F reduced from 2 to 1"), "{changes:?}");
}
