//! Keeps macro libraries unstripped. The loader of macOS 27 rejects those that Rust 1.95 to 1.97 strips
//! (rust-lang/rust#157750), and Cargo also strips by default if a profile has no debug information.
use crate::Complaint;
use crate::sources::Source;

const UNSTRIPPED: &str = "strip = \"none\"";

/// Reports a manifest, or a use of Cargo's variables, that lets Cargo strip macro libraries.
pub(crate) fn stripped_macros(source: &Source) -> Vec<Complaint> {
    if source.is_tidy() {
        return Vec::new();
    }

    let is_manifest = source.path.contains("Cargo.toml");
    let mut complaints = Vec::new();
    // Every other profile inherits from one of these.
    for profile in ["dev", "release"] {
        let table = format!("[profile.{profile}.build-override]");
        let is_changed = is_manifest && source.text.contains(&format!("[profile.{profile}"));
        if is_changed && !lines_of(&source.text, &table).any(|line| line.starts_with(UNSTRIPPED)) {
            complaints.push(format!("{}: add `{UNSTRIPPED}` to `{table}`", source.path));
        }

        let prefix = format!("CARGO_PROFILE_{}", profile.to_uppercase());
        let variable = format!("{prefix}_BUILD_OVERRIDE_STRIP");
        let strips = source.is_code() && source.text.contains(&format!("{prefix}_STRIP"));
        if strips && !source.text.contains(&variable) {
            complaints.push(format!("{}: also set `{variable}` to `none`", source.path));
        }
    }
    complaints
}

/// Returns the lines of the table that has this heading.
fn lines_of<'a>(manifest: &'a str, heading: &'a str) -> impl Iterator<Item = &'a str> {
    let from_heading = manifest.lines().skip_while(move |line| !line.starts_with(heading));
    from_heading.skip(1).take_while(|line| !line.starts_with('['))
}

#[test]
fn only_the_override_of_the_changed_profile_counts() {
    let is_reported = |text: &str| {
        !stripped_macros(&Source { path: "Cargo.toml".into(), text: text.into() }).is_empty()
    };
    assert!(!is_reported("[package]\n"));
    assert!(!is_reported("[profile.dev]\n[profile.dev.build-override] # why\nstrip = \"none\"\n"));
    assert!(is_reported("[profile.release]\n[profile.dev.build-override]\nstrip = \"none\"\n"));
    assert!(is_reported("[profile.dev.build-override]\n[profile.quick]\nstrip = \"none\"\n"));
}
