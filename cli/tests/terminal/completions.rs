//! `coordinator completions`.

use crate::heard::say;

#[test]
fn the_completion_script_of_every_shell_has_a_sample_of_the_commands_and_flags() {
    for shell in ["bash", "zsh", "fish", "PowerShell", "elvish"] {
        let script = say(&["completions", shell]).exits(0).out;
        for word in ["shrink", "writes", "base-url", "recoveries", "exec-timeout"] {
            assert!(script.contains(word), "{shell} lacks {word}");
        }
    }
    say(&["completions", "cmd"]).is_refused_with(&["bash", "zsh"]);
}
