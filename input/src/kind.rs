//! The kinds of input, and their detection.

use core::fmt::{self, Display, Formatter};

use crate::{
    Language,
    code::{self, statements},
    fence::first_part,
    keys,
    script::is_script,
    spaces::replace_everywhere,
    unix_line_ends,
};

/// The top-level keys of saga files, Step Functions and Seata definitions, and `serverless.yml`.
const SAGA_KEYS: [&str; 5] = ["steps", "StartAt", "StartState", "States", "stepFunctions"];
/// The texts that mark a state machine inside a deployment template, or in a file of Seata's
/// designer.
const SAGA_MARKERS: [&str; 4] = ["::StateMachine", "stateMachines", "StartAt", "\"stateType\""];
/// The extensions of source code that only the command line can run.
const OTHER_CODE: [&str; 10] = ["go", "rs", "java", "kt", "cs", "c", "cpp", "rb", "php", "sh"];

/// The kind of input that a text is meant to be. The text may still have errors.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A link to a page of Coordinator, with or without the address of its site.
    Link,
    /// A scenario file, in JSON or text.
    Scenario,
    /// A protocol in the Lab's language.
    Lab,
    /// A service design.
    Design,
    /// A saga file, a Step Functions definition or template, or a Seata state machine.
    SagaDefinition,
    /// The assumptions about the tasks of a saga definition.
    Assumptions,
    /// The runs that a saga kit has recorded.
    Recording,
    /// The progress that Learn has exported.
    Progress,
    /// A protocol that is written with a kit.
    Program(Language),
    /// A saga whose steps are declared with a kit.
    SagaCode(Language),
    /// Python or JavaScript that uses no kit, such as a pasted function.
    Code(Language),
    /// Source code in another language.
    OtherCode,
    /// Any other text.
    Unknown,
    /// The transactions of a key-value store, without a scenario around them.
    Script,
}

impl Kind {
    /// Detects the kind of a text, which need not be [clean](crate::clean()).
    ///
    /// `name` is the name of its file, and may be empty. It counts only if the text does not
    /// decide, because the text may have been pasted over a file of another kind.
    pub fn of(name: &str, text: &str) -> Self {
        let text = replace_everywhere(&unix_line_ends(first_part(text)));
        let extension = name.rsplit_once('.').map(|(_, ending)| ending.to_ascii_lowercase());
        let extension = extension.as_deref().unwrap_or_default();
        let by_extension = match extension {
            "lab" => Some(Self::Lab),
            "design" => Some(Self::Design),
            _ => None,
        };
        // Without its header, a Lab program or a design resembles JavaScript.
        let is_certain =
            |kind: &Self| by_extension.is_none() || *kind != Self::Code(Language::JavaScript);

        by_start(&text)
            .or_else(|| is_script(&text).then_some(Self::Script))
            .or_else(|| by_code(name, &text).filter(is_certain))
            .or_else(|| OTHER_CODE.contains(&extension).then_some(Self::OtherCode))
            .or_else(|| by_keys(&text))
            .or(by_extension)
            .or_else(|| by_saga_name(name))
            .unwrap_or(Self::Unknown)
    }

    /// Returns the language of Python or JavaScript source code, and `None` for every other kind.
    pub const fn language(self) -> Option<Language> {
        match self {
            Self::Program(language) | Self::SagaCode(language) | Self::Code(language) => {
                Some(language)
            }
            _ => None,
        }
    }
}

/// Writes the name of the kind with its article, such as "a service design".
impl Display for Kind {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Link => f.write_str("a link"),
            Self::Scenario => f.write_str("a scenario file"),
            Self::Lab => f.write_str("a Lab program"),
            Self::Design => f.write_str("a service design"),
            Self::SagaDefinition => f.write_str("a saga definition"),
            Self::Assumptions => f.write_str("a file of assumptions"),
            Self::Recording => f.write_str("a recording of a saga's code"),
            Self::Progress => f.write_str("an export of work and progress"),
            Self::Program(language) => write!(f, "a protocol in {language}"),
            Self::SagaCode(language) => write!(f, "a saga in {language}"),
            Self::Code(language) => write!(f, "{language} code"),
            Self::OtherCode => f.write_str("source code"),
            Self::Script => f.write_str("a script of transactions"),
            Self::Unknown => f.write_str("text of an unknown kind"),
        }
    }
}

/// Recognises a link, and the formats that name themselves in their first line.
fn by_start(text: &str) -> Option<Kind> {
    let trimmed = text.trim();
    let is_address = ["#/", "http://", "https://"].iter().any(|start| trimmed.starts_with(start));
    let is_plain = is_address && trimmed.contains("#/") && !trimmed.contains(char::is_whitespace);
    if is_plain || crate::is_link(text) {
        return Some(Kind::Link);
    }

    // The first line of a comment before JSON can start with any word.
    if keys::after_opening_brace(text).is_some() {
        return None;
    }

    let first = statements(text).next()?.to_ascii_lowercase();
    let (word, rest) = first.split_once(char::is_whitespace).unwrap_or((&first, ""));
    // A variable of that name is followed by an operator.
    let is_header = !rest.trim_start().starts_with(['=', ':', '(', '.']);
    match word {
        "lab" if is_header => Some(Kind::Lab),
        "design" if is_header => Some(Kind::Design),
        _ if first.split_once(':')?.0.trim_end() == "protocol" => Some(Kind::Scenario),
        _ => None,
    }
}

fn by_code(name: &str, text: &str) -> Option<Kind> {
    let language = code::language(name, text)?;
    let imports_kit = |line: &str| {
        line.starts_with("from coordinator import")
            || line.split_whitespace().take(2).eq(["import", "coordinator"])
            || line.contains("from") && line.contains("/coordinator.mjs")
    };
    Some(if code::uses_saga_kit(text) {
        Kind::SagaCode(language)
    } else if statements(text).any(imports_kit) {
        Kind::Program(language)
    } else {
        Kind::Code(language)
    })
}

/// Recognises the usual names of a saga's files, such as `order.saga.yaml` and `order.asl`.
fn by_saga_name(name: &str) -> Option<Kind> {
    let name = name.to_ascii_lowercase();
    let mut endings = [".json", ".jsonc", ".yaml", ".yml"].into_iter();
    let stem = endings.find_map(|ending| name.strip_suffix(ending));
    match (stem.unwrap_or(&name).rsplit_once('.')?.1, stem) {
        ("asl", _) | ("saga", Some(_)) => Some(Kind::SagaDefinition),
        ("assumptions", Some(_)) => Some(Kind::Assumptions),
        _ => None,
    }
}

/// Recognises the formats that are JSON or YAML.
fn by_keys(text: &str) -> Option<Kind> {
    let keys = keys::top_level(text);
    let has = |wanted: &[&str]| {
        keys.iter().any(|key| wanted.iter().any(|name| key.eq_ignore_ascii_case(name)))
    };
    if has(&["saga-code"]) {
        Some(Kind::Recording)
    } else if has(&["coordinator", "protocol"]) {
        Some(Kind::Scenario)
    } else if has(&["solved"]) {
        Some(Kind::Progress)
    } else if has(&SAGA_KEYS) {
        Some(Kind::SagaDefinition)
    } else if has(&["machines", "answers", "accepted"]) {
        Some(Kind::Assumptions)
    } else {
        SAGA_MARKERS.iter().any(|marker| text.contains(marker)).then_some(Kind::SagaDefinition)
    }
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    #[test]
    fn each_kind_is_recognised_however_it_was_copied() {
        for (text, expected) in [
            ("#/play/AQID\n", Kind::Link),
            ("https://example.org/lab.html#/lab/AQID", Kind::Link),
            ("{ \"coordinator\": 1, \"workflow\": { \"steps\": [] } }", Kind::Scenario),
            ("# Mine\nProtocol : custom\nprogram:\nlab 1\nlet a = 1\n", Kind::Scenario),
            ("# Mine\ntitle: A crash\nprotocol: 2pc\n", Kind::Scenario),
            ("// Mine\nlab 1\nprotocol \"A\"\n", Kind::Lab),
            ("# Mine\ndesign 1 \"A\"\nlet a = 1\n", Kind::Design),
            ("version: 1\nsteps:\n  coordinator: {}\n", Kind::SagaDefinition),
            ("{ version: 1, name: \"a: {\", steps: { protocol: {} } }", Kind::SagaDefinition),
            ("{\n  \"Comment\": \"protocol\"\n  \"StartAt\": ", Kind::SagaDefinition),
            (
                "---\nResources:\n  A:\n    Type: AWS::Serverless::StateMachine\n",
                Kind::SagaDefinition,
            ),
            ("// Transfer {\n{ \"StartState\": \"A\" }", Kind::SagaDefinition),
            ("/*\ndesign notes\nimport it\n*/ { /* } */ \"States\": {} }", Kind::SagaDefinition),
            ("{ // protocol: \"a\n\"Url\": a://b, \"States\": {} }", Kind::SagaDefinition),
            ("# {\n--- { steps: {} }", Kind::SagaDefinition),
            ("service: a\nstepFunctions: ${file(./b.yml)}", Kind::SagaDefinition),
            ("votes: yes, no\nprotocol: 2pc", Kind::Scenario),
            ("protocol: kv\nscript: T1: r(x); T2: w(x)", Kind::Scenario),
            ("n = 0\nT1: r(n) w(n = n + 1)\nT2: retry T1\norder: T1 T2\n", Kind::Script),
            ("export = $5; R(export for update); w (export)", Kind::Script),
            ("n = 0\nprint(n)", Kind::Unknown),
            ("version: 1\nmachines:\n  A: {}\n", Kind::Assumptions),
            ("{\"saga-code\":2,\"steps\":[]}", Kind::Recording),
            ("{\"version\":1,\"solved\":[],\"answers\":{}}", Kind::Progress),
            ("from coordinator import Process, serve\n", Kind::Program(Language::Python)),
            ("import { serve } from './coordinator.mjs';\n", Kind::Program(Language::JavaScript)),
            ("from coordinator_saga import Saga\n", Kind::SagaCode(Language::Python)),
            ("design = load()\ndef pay():\n    pass\n", Kind::Code(Language::Python)),
            ("{ \"name\": \"shop\", \"scripts\": { \"steps\": \"\" } }", Kind::Unknown),
            ("First we charge, and then we ship.", Kind::Unknown),
            ("", Kind::Unknown),
        ] {
            let crlf = text.replace('\n', "\r\n");
            let invisible = format!("\u{feff}\u{200b}{}", text.replace(' ', "\u{a0}"));
            let fenced = format!("```text\n{text}\n```\n");
            let answer = format!("Here is the file:\n\n{fenced}\nIt needs no StartAt.");
            for copy in [text, &crlf, &invisible, &fenced, &answer, &answer.repeat(2)] {
                assert_eq!(Kind::of("", copy), expected, "{copy}");
            }
        }
    }

    #[test]
    fn the_name_counts_only_if_the_text_does_not_decide() {
        for (name, text, expected) in [
            ("a.LAB", "role A {}", Kind::Lab),
            ("a.design", "role A {}", Kind::Design),
            ("a.design", "let a = 1\nrole A {}", Kind::Design),
            ("a.lab", "const a = 1\nrole A {}", Kind::Lab),
            (
                "a.lab",
                "import { serve } from './coordinator.mjs';",
                Kind::Program(Language::JavaScript),
            ),
            ("a.lab", "design 1", Kind::Design),
            ("a.design", "steps:\n", Kind::SagaDefinition),
            ("a.py", "pay()", Kind::Code(Language::Python)),
            ("a.py", "version: 1\nsteps:\n", Kind::SagaDefinition),
            ("a.saga.yaml", "version: 1\nstep:\n", Kind::SagaDefinition),
            ("a.ASL.json", "{}", Kind::SagaDefinition),
            ("a.asl", "", Kind::SagaDefinition),
            ("a.saga.yaml", "let a = 1", Kind::Code(Language::JavaScript)),
            ("a.saga.yaml.assumptions.yaml", "version: 1", Kind::Assumptions),
            ("saga.yaml", "", Kind::Unknown),
            ("main.go", "package main\n// stateMachines\n", Kind::OtherCode),
        ] {
            assert_eq!(Kind::of(name, text), expected, "{name}");
        }
    }

    #[test]
    fn a_fence_inside_a_file_does_not_decide_its_kind() {
        let python = "\"\"\"Models this:\n```\ndesign 1\n```\n\"\"\"\nimport os\n";
        assert_eq!(Kind::of("", python), Kind::Code(Language::Python));
        let yaml = "Comment: |\n  ```\n  design 1\n  ```\nStartAt: A\n";
        assert_eq!(Kind::of("", yaml), Kind::SagaDefinition);
    }

    #[test]
    fn every_template_has_its_kind() {
        for template in coordinator_saga::TEMPLATES {
            assert_eq!(Kind::of("main.py", template.source), Kind::SagaDefinition);
            assert!(!crate::is_not_data(template.source));
        }
        for template in coordinator_lab::TEMPLATES {
            assert_eq!(Kind::of("", template.source), Kind::Lab);
        }
        for pattern in coordinator_design::PATTERNS {
            let source = coordinator_design::pattern_source(pattern.id).unwrap();
            assert_eq!(Kind::of("", source), Kind::Design, "{}", pattern.id);
        }
    }
}
