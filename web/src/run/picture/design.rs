//! The picture of a service design: a card with the values of each role, and the messages that were
//! never sent.

use coordinator_design::{Design, Trigger, Unsent, Variable};
use coordinator_engine::{event::Event, program::SetupExt, trace::DesignRun};
use coordinator_explain::story::design_story;
use coordinator_protocols::{num::bounded, protocol::ProcessId};

use super::{Card, Drawing, Part, Picture, Room, Tone, rect, tenths};
use crate::run::{
    diagram::{
        Point, Rect, Size,
        free_space::FreeSpace,
        nodes::{Density, StageLayout},
        route::Route,
        text_width,
    },
    model::{at_cursor::AtCursor, run::Run},
};

/// The most lines of one value. Its tooltip has the rest.
const MAX_LINES: i32 = 4;
/// The height that a loop or an arc needs with its label.
const LANE: i32 = 44;

struct Roles {
    layout: StageLayout,
    unsent: Vec<Unsent>,
}

/// The space that the cards and labels need in a whole run. Widths are in tenths of the font size.
struct Needs {
    /// The width of each variable's name and of its longest value, by role.
    rows: Vec<Vec<(i32, i32)>>,
    name: i32,
    label: i32,
    has_loop: bool,
}

/// Arranges the largest cards that fit, preferably with room for labels between them, or else the
/// lowest picture.
pub(super) fn arrange(run: &Run, Room { size, .. }: Room) -> Option<Box<dyn Picture>> {
    let (design, states) = run.scenario().design().zip(run.trace.design_run())?;
    let unsent = design_story(&run.trace)?.unsent;
    let needs = &Needs::of(run, design, states, &unsent)?;

    let spaced = (12..=17).rev().map(|font| (font, true));
    let close = (11..=14).rev().map(|font| (font, false));
    let all = spaced.chain(close).flat_map(|scale| {
        (1..=bounded(needs.rows.len()))
            .rev()
            .filter_map(move |columns| needs.grid(size, scale, columns))
    });
    Some(Box::new(Roles { layout: all.min_by_key(|layout| layout.size.height)?, unsent }))
}

fn receiver(design: &Design, unsent: &Unsent) -> usize {
    design.handlers()[unsent.message.handler].role
}

impl Needs {
    /// Measures the names, values and labels of a whole run. Returns `None` if the design has no
    /// roles.
    fn of(run: &Run, design: &Design, states: &DesignRun, unsent: &[Unsent]) -> Option<Self> {
        let width = |text: &str| text_width(text, 10);
        let row = |role: usize, nth: usize, variable: &Variable| {
            let name = width(&variable.name) + if variable.is_memory { 48 } else { 0 };
            let values =
                (0..=run.end()).map(|at| width(&format!("{:#}", states.values(at)[role][nth])));
            (name, values.max().unwrap_or(0) * 11 / 10)
        };
        let rows = design.roles().iter().enumerate().map(|(place, role)| {
            let variables = role.variables.iter().enumerate();
            variables.map(|(nth, variable)| row(place, nth, variable)).collect()
        });

        let mut label = 0;
        let mut has_loop = false;
        for message in &run.trace.messages {
            label = label.max(width(&message.name));
            has_loop |= message.from == message.to;
        }
        for unsent in unsent {
            label = label.max(width(&design.label(&unsent.message)));
            has_loop |= receiver(design, unsent) == unsent.role;
        }

        let name = design.roles().iter().map(|role| text_width(&role.name, 12)).max()?;
        Some(Self { rows: rows.collect(), name, label, has_loop })
    }

    /// Returns a grid of cards, unless they would be too narrow. The style sheet uses the same
    /// measures.
    fn grid(
        &self,
        room: Size,
        (font, is_spaced): (i32, bool),
        columns: i32,
    ) -> Option<StageLayout> {
        let em = |size| tenths(font, size);
        let count = bounded::<i32>(self.rows.len());
        let gap = if is_spaced { em(self.label + 50).max(112) } else { 14 };
        let width = ((room.width - 16 + gap) / columns - gap).min(em(170));
        let inner = ((width - 4) * 10 / font - 14).max(1);
        let widest = self.rows.iter().flatten().fold(self.name, |most, (name, _)| most.max(*name));

        // In one column, messages would have to pass the cards between their ends.
        if columns == 1 && count > 2 && font > 11 {
            return None;
        }
        if columns > 1 && inner < widest.clamp(if is_spaced { 96 } else { 78 }, 130) {
            return None;
        }

        let row = |&(name, value): &(i32, i32)| {
            let below = if name + value + 6 <= inner {
                0
            } else {
                (value * 9 / 8 / inner + 1).min(MAX_LINES)
            };
            18 + 12 * below
        };
        let height = |rows: &Vec<_>| em(36 + rows.iter().map(row).sum::<i32>()) + 6;

        let mut cards = Vec::new();
        let mut bottom = 0;
        let gap = ((room.width - 16 - columns * width) / columns).clamp(gap, gap.max(em(140)));
        for roles in self.rows.chunks(bounded(columns)) {
            let y = match bottom {
                0 if self.has_loop => LANE,
                0 => 6,
                _ => bottom + LANE + if is_spaced { em(20) } else { 0 },
            };
            let left = (room.width + gap - bounded::<i32>(roles.len()) * (width + gap)) / 2;
            let tallest = roles.iter().map(height).max()?;
            for nth in 0..bounded::<i32>(roles.len()) {
                cards.push(rect(left + nth * (width + gap), y, width, tallest));
            }
            bottom = y + tallest;
        }

        bottom += if columns == count && (count > 2 || !is_spaced) { LANE } else { 6 };
        for card in &mut cards {
            card.y += (room.height - bottom).max(0) / 2;
        }
        let size = Size { height: room.height.max(bottom), ..room };
        Some(StageLayout { size, density: Density::Full, font, cards, machines: Vec::new() })
    }
}

impl Picture for Roles {
    fn style(&self) -> (&'static str, &'static [&'static str]) {
        ("design-picture", &[include_str!("design.css")])
    }

    fn layout(&self) -> &StageLayout {
        &self.layout
    }

    fn draw(&self, at: &AtCursor) -> Drawing {
        let trace = &at.run.trace;
        let mut drawing = Drawing::default();
        let Some((design, states)) = trace.setup.design().zip(trace.design_run()) else {
            return drawing;
        };
        drawing.cards = trace.setup.ids().map(|id| (id, card(at, design, states, id))).collect();

        let font = self.layout.font;
        let mut space = FreeSpace::new(&self.layout);
        for unsent in self.unsent.iter().filter(|unsent| unsent.act <= at.cursor as usize) {
            let [from, to] =
                [unsent.role, receiver(design, unsent)].map(|role| ProcessId(bounded(role)));
            let route = self.route(from, to);
            let name = design.label(&unsent.message);
            let size =
                Size { width: text_width(&name, font).max(5 * font) + font, height: 3 * font };
            drawing.paths.push(("design-missing", route.path()));
            if let Some(center) = space.reserve_on(size, route.rest(50), route) {
                let lines = [Part::text("design-unsent-name", name), Part::text("", "never sent")];
                let place = Rect::around(center, size);
                drawing.taken.push(place);
                drawing.panels.push(Part::group("design-unsent", lines).at(place));
            }
        }
        drawing
    }

    fn route(&self, from: ProcessId, to: ProcessId) -> Route {
        if from != to {
            return Route::between(&self.layout, from, to);
        }

        let card = self.layout.card(from);
        let point = |eighths: i32, rise: i32| Point {
            x: card.x + card.size.width * eighths / 8,
            y: card.y - rise,
        };
        Route::curve(point(1, 0), point(4, LANE + 8), point(7, 0))
    }
}

fn card(at: &AtCursor, design: &Design, states: &DesignRun, id: ProcessId) -> Card {
    let role = id.index();
    let cursor = at.cursor;
    let variables = &design.roles()[role].variables;
    let values = &states.values(cursor)[role];

    // A rule stays broken, but a value that has changed since then is not what broke it.
    let is_wrong = |nth: usize| {
        let readers =
            design.rules().iter().enumerate().filter(|(_, rule)| rule.reads.contains(&(role, nth)));
        let mut moments = readers.filter_map(|(rule, _)| states.broken_at(rule));
        moments.any(|moment| moment <= cursor && states.values(moment)[role][nth] == values[nth])
    };

    let row = |(nth, variable): (usize, &Variable)| {
        let mut name = Part::text("design-name", &variable.name);
        if variable.is_memory {
            let tag = Part::text("design-memory", "memory").hint("A crash resets this value.");
            name.children.push(tag);
        }
        let value = Part::text("design-value", format!("{:#}", values[nth]))
            .with(if is_wrong(nth) { "is-wrong" } else { "" });
        Part::group("design-row", [name, value])
            .hint(format!("{} = {}", variable.name, values[nth]))
    };

    let running = states.running(cursor).iter().map(|running| &design.handlers()[running.handler]);
    let has_restarted =
        at.run.trace.events_until(cursor).contains(&Event::Recovered { process: id });
    let state = match running.filter(|handler| handler.role == role).collect::<Vec<_>>()[..] {
        _ if !at.snapshot.processes[role].up => (Tone::Down, "Crashed".into()),
        _ if (0..values.len()).any(is_wrong) => (Tone::Wrong, "Rule broken".into()),
        [] => (Tone::Idle, if has_restarted { "Restarted, idle" } else { "Idle" }.into()),
        [only] if only.trigger == Trigger::On => (Tone::Active, format!("Handles {}", only.name)),
        [only] => (Tone::Active, format!("Runs “{}”", only.name)),
        ref all => (Tone::Active, format!("Runs {} handlers", all.len())),
    };
    Card { class: "", state: Some(state), body: variables.iter().enumerate().map(row).collect() }
}
