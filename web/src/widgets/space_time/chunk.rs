//! Draws one chunk of the sequence diagram, and the elements that span several chunks.

use core::ops::Range;
use std::rc::Rc;

use yew::prelude::*;

use super::SEEK;
use crate::{
    hooks::target::{self, ATTRIBUTE},
    run::{
        diagram::{
            Point,
            arrows::{Arrow, Ending},
            marks::{Mark, MarkKind},
            round,
            space_time::{CHUNK, Picture},
            spans::{CutBand, Span, SpanKind},
        },
        store::Selection,
    },
};

#[derive(Clone, PartialEq, Properties)]
pub(super) struct ChunkProps {
    pub(super) picture: Rc<Picture>,
    pub(super) nth: i32,
}

/// Renders the short elements that start in one chunk.
#[component]
pub(super) fn Chunk(props: &ChunkProps) -> Html {
    let (picture, nth) = (&props.picture, props.nth);
    let height = picture.lanes.height();
    let tick = |(x, tick): &(i32, u32)| {
        html! {
            <g class="st-tick">
                <path d={format!("M{x} 14V{height}")} />
                <text x={x.to_string()} y="10">{ tick }</text>
            </g>
        }
    };
    html! {
        <svg class="st-chunk" style={format!("left:{}px", nth * CHUNK)} width={CHUNK.to_string()}
            height={height.to_string()} aria-hidden="true">
            <g transform={format!("translate({} 0)", -nth * CHUNK)}>
                <g>{ for picture.ticks_of(nth).iter().map(tick) }</g>
                <g>{ for picture.spans_of(nth).map(|it| span(it, &stretch(&(nth..nth + 2)))) }</g>
                <g>{ for picture.arrows_of(nth).map(arrow) }</g>
                <g>{ for picture.marks_of(nth).map(mark) }</g>
            </g>
        </svg>
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(super) struct FarProps {
    pub(super) picture: Rc<Picture>,
    pub(super) first: i32,
    pub(super) end: i32,
}

/// Renders cuts and the elements that span several chunks.
#[component]
pub(super) fn Far(props: &FarProps) -> Html {
    let picture = &props.picture;
    let chunks = props.first..props.end;
    html! {
        <svg class="st-chunk" width="1" height="1" aria-hidden="true">
            <g>{ for picture.cuts_in(&chunks).map(cut) }</g>
            <g>{ for picture.long_spans(&chunks).map(|it| span(it, &stretch(&chunks))) }</g>
            <g>{ for picture.long_arrows(&chunks).map(arrow) }</g>
        </svg>
    }
}

fn cut(band: &CutBand) -> Html {
    let width = (band.to - band.from).max(1);
    let strip = |(top, bottom): &(i32, i32)| {
        let (top, height) = (*top, (bottom - top).max(4));
        html! {
            <>
                <rect x={band.from.to_string()} y={top.to_string()} width={width.to_string()}
                    height={height.to_string()} />
                <path d={format!("M{} {}H{}", band.from, top + height / 2, band.to)} />
            </>
        }
    };
    let label = band.strips.first().map(|(top, _)| Point { x: band.from + 6, y: top + 9 });
    html! {
        <g class="st-cut">
            { for band.strips.iter().map(strip) }
            if let Some(at) = label {
                <text x={at.x.to_string()} y={at.y.to_string()}>{ &band.words }</text>
            }
        </g>
    }
}

/// Renders a span and its labels within `drawn`.
fn span(span: &Span, drawn: &Range<i32>) -> Html {
    let y = match span.kind {
        SpanKind::Locks => span.y + 9,
        SpanKind::Work | SpanKind::InDoubt | SpanKind::Blocked | SpanKind::Down => span.y,
    };
    let word = |x: i32| {
        html! { <text key={x} x={x.to_string()} y={(y + 3).to_string()}>{ span.kind.name() }</text> }
    };
    html! {
        <g class={format!("st-span st-{}", span.kind.class())}>
            <path d={format!("M{} {y}H{}", span.from, span.to)} />
            { for span.words(drawn).map(word) }
        </g>
    }
}

const fn stretch(chunks: &Range<i32>) -> Range<i32> {
    chunks.start * CHUNK..chunks.end * CHUNK
}

pub(crate) fn arrow(arrow: &Arrow) -> Html {
    let Arrow { from, to, .. } = *arrow;
    let class = classes!(
        "st-arrow",
        (arrow.ending == Ending::Open).then_some("is-open"),
        matches!(arrow.ending, Ending::Cross(_)).then_some("is-lost"),
        arrow.again.then_some("is-again"),
        arrow.copy.then_some("is-copy"),
        arrow.local.then_some("is-local"),
    );
    let line = format!("M{} {}L{} {}", from.x, from.y, to.x, to.y);
    let drawn = match arrow.ending {
        Ending::Arrow => format!("{line}{}", head(from, to)),
        Ending::Cross(_) => format!("{line}M{} {}l8 8m0 -8l-8 8", to.x - 4, to.y - 4),
        Ending::Open => line.clone(),
    };
    html! {
        <g {class} data-target={target::code(Selection::Message(arrow.message))}>
            <path class="st-hit" d={line} />
            <path class="st-line" d={drawn} />
            if let Some(why) = arrow.ending.reason() {
                <text class="st-why" x={(to.x + 7).to_string()} y={(to.y + 3).to_string()}>{ why }</text>
            }
            if let Some(spot) = arrow.label {
                <text x={spot.x.to_string()} y={(spot.y + 3).to_string()}>{ &*arrow.name }</text>
            }
        </g>
    }
}

/// Returns the shape of an arrowhead.
pub(super) fn head(from: Point, to: Point) -> String {
    let (dx, dy) = (f64::from(to.x - from.x), f64::from(to.y - from.y));
    let whole = f64::hypot(dx, dy).max(1.0);
    let (ux, uy) = (dx / whole, dy / whole);
    let wing = |side: f64| Point {
        x: to.x - round(ux * 8.0 - side * uy * 3.6),
        y: to.y - round(uy * 8.0 + side * ux * 3.6),
    };
    let (left, right) = (wing(1.0), wing(-1.0));
    format!("M{} {}L{} {}L{} {}z", left.x, left.y, to.x, to.y, right.x, right.y)
}

/// Renders a mark and its label.
pub(crate) fn mark(mark: &Mark) -> Html {
    let Point { x, y } = mark.at;
    let shape = match mark.kind {
        MarkKind::Began => "M-5 -6L6 0L-5 6z",
        MarkKind::Forced | MarkKind::Lazy => "M-4 -4.5h8v9h-8z",
        MarkKind::Vote => "M0 -3.5a3.5 3.5 0 1 1 0 7a3.5 3.5 0 1 1 0 -7z",
        MarkKind::Timeout => "M-4 -6h8L-4 6h8z",
        MarkKind::Crash => "M-6 -6L6 6M6 -6L-6 6",
        MarkKind::Recovery => "M-4 -6L6 0L-4 6z",
        MarkKind::Fault => "M-6 -4.5h12L0 6z",
        MarkKind::Decision(_) => "M0 -7L7 0L0 7L-7 0z",
        MarkKind::RivalWaits => "M-5 -5h10v10h-10zM-5 0h10",
        MarkKind::RivalWrote => "M-5 -5h10v10h-10zM-3 0l2 3l4 -5",
    };
    let sign = match mark.kind {
        MarkKind::Decision(coordinator_core::protocol::Decision::Commit) => {
            Some("M-3 0l2 2.5l4 -5")
        }
        MarkKind::Decision(coordinator_core::protocol::Decision::Abort) => {
            Some("M-2.5 -2.5l5 5m0 -5l-5 5")
        }
        _ => None,
    };
    debug_assert_eq!((SEEK, ATTRIBUTE), ("data-cursor", "data-target"));
    html! {
        <g class={format!("st-mark st-mark-{}", mark.kind.name())}
            data-cursor={(mark.step + 1).to_string()}>
            <g transform={format!("translate({x} {y})")}>
                <circle class="st-hit" r="9" />
                <path d={shape} />
                if let Some(sign) = sign {
                    <path class="st-sign" d={sign} />
                }
            </g>
            if let Some(at) = mark.label {
                <text x={at.x.to_string()} y={at.y.to_string()}>{ &*mark.words }</text>
            }
        </g>
    }
}
