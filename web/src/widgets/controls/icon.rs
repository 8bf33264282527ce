//! Single-path icons in the current text colour. Every icon needs a label or an accessible name.

use yew::prelude::*;

/// An icon.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Icon {
    /// One event back.
    Back,
    /// Play.
    Play,
    /// Stop playing.
    Pause,
    /// One event forward.
    On,
    /// Undo.
    Undo,
    /// Redo.
    Redo,
    /// Copy the link.
    Link,
    /// Save.
    Save,
    /// Branches.
    Branch,
    /// Light or dark.
    Theme,
    /// Help.
    Help,
    /// Close, remove, violated, aborted.
    Cross,
    /// Holds, equal, committed.
    Check,
    /// Pending, undecided.
    Open,
    /// Not applicable, no part in the outcome.
    Dash,
    /// More actions.
    More,
    /// Something is wrong.
    Warning,
    /// Locks are held.
    Lock,
    /// Injected.
    Hand,
    /// Crashed, down.
    Bolt,
    /// Opens a list.
    Down,
    /// In doubt.
    Doubt,
    /// Blocked.
    Blocked,
    /// Search.
    Search,
    /// Presentation mode.
    Present,
}

impl Icon {
    const fn path(self) -> &'static str {
        match self {
            Self::Back => "M15 5l-8 7 8 7",
            Self::Play => "M8 5l11 7-11 7z",
            Self::Pause => "M8 5v14M16 5v14",
            Self::On => "M9 5l8 7-8 7",
            Self::Undo => "M9 14L4 9l5-5M4 9h10a6 6 0 010 12h-3",
            Self::Redo => "M15 14l5-5-5-5M20 9H10a6 6 0 000 12h3",
            Self::Link => {
                "M10 14a4 4 0 006 0l3-3a4 4 0 00-6-6l-1 1M14 10a4 4 0 00-6 0l-3 3a4 4 0 006 6l1-1"
            }
            Self::Save => "M12 4v11M7 11l5 5 5-5M5 20h14",
            Self::Branch => "M7 4v16M7 14c0-5 10-2 10-8M17 6V4",
            Self::Theme => "M12 4a8 8 0 100 16V4zM12 4a8 8 0 010 16",
            Self::Help => "M9 9a3 3 0 114.5 2.6c-1 .6-1.5 1.2-1.5 2.4M12 17.5v.1",
            Self::Cross => "M6 6l12 12M18 6L6 18",
            Self::Check => "M5 13l4.5 4.5L19 7",
            Self::Open => "M12 5a7 7 0 100 14 7 7 0 000-14z",
            Self::Dash => "M6 12h12",
            Self::More => "M5 12v.1M12 12v.1M19 12v.1",
            Self::Warning => "M12 4L2.8 20h18.4zM12 10v5M12 17.4v.1",
            Self::Lock => "M6 11h12v9H6zM8.5 11V8a3.5 3.5 0 017 0v3",
            Self::Hand => {
                "M8 13V6.5a1.5 1.5 0 013 0V11m0-6a1.5 1.5 0 013 0v6m0-4.5a1.5 1.5 0 013 0V14c0 4-2 7-6 7-3 0-4.5-1.5-6-4l-2-3.5a1.5 1.5 0 012.5-1.5L8 13.5"
            }
            Self::Bolt => "M14 2L6 13.5h6L9.8 22 18 10.5h-6z",
            Self::Down => "M6 9l6 6 6-6",
            Self::Doubt => "M7.5 8.4a4.5 4.5 0 1 1 6.6 4.1C12.6 13.4 12 14.1 12 15.8M12 19.8v.6",
            Self::Blocked => "M7.9 2.7h8.1l5.2 5.2v8.1l-5.2 5.2H7.9l-5.2-5.2V7.9zM6.9 12h10.2",
            Self::Search => "M11 4a7 7 0 100 14 7 7 0 000-14zM16 16l5 5",
            Self::Present => "M3 5h18v11H3zM12 16v4M8 20h8",
        }
    }
}

/// Renders an icon that is hidden from screen readers.
pub(crate) fn icon(which: Icon) -> Html {
    glyph(which.path())
}

/// Renders an icon given by its path, in a box of 24 by 24 units.
pub(crate) fn glyph(path: &'static str) -> Html {
    html! {
        <svg class="glyph" viewBox="0 0 24 24" width="18" height="18" aria-hidden="true" focusable="false">
            <path d={path} />
        </svg>
    }
}

/// The properties of an [`IconButton`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct IconButtonProps {
    /// The icon.
    pub(crate) icon: Icon,
    /// The accessible name and tooltip.
    pub(crate) name: AttrValue,
    /// Additional information, such as a keyboard shortcut.
    #[prop_or_default]
    pub(crate) hint: AttrValue,
    /// Whether the button is disabled.
    #[prop_or_default]
    pub(crate) disabled: bool,
    /// Additional CSS classes.
    #[prop_or_default]
    pub(crate) class: Classes,
    /// The click handler.
    pub(crate) onclick: Callback<MouseEvent>,
}

/// Renders an icon button with an accessible name.
#[component]
pub(crate) fn IconButton(props: &IconButtonProps) -> Html {
    let hint = if props.hint.is_empty() {
        props.name.clone()
    } else {
        AttrValue::from(format!("{} ({})", props.name, props.hint))
    };
    html! {
        <button
            type="button"
            class={classes!("icon-button", props.class.clone())}
            aria-label={props.name.clone()}
            title={hint}
            disabled={props.disabled}
            onclick={props.onclick.clone()}
        >
            { icon(props.icon) }
        </button>
    }
}
