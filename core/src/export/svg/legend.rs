//! The legend below a diagram.

use alloc::format;

use super::{Drawing, MARGIN, TEXT_LINE, texts::widest};

/// The class, outline and meaning of each symbol.
const SYMBOLS: [(&str, &str, &str); 8] = [
    ("message", "M0-4h20", "message"),
    ("lost", "M0-4h16m-4-4 8 8m0-8-8 8", "lost message"),
    ("forced", "M12-8h8v8h-8z", "forced log write"),
    ("lazy", "M12-8h8v8h-8z", "lazy log write"),
    ("doubt", "M0-7h20v6H0z", "in doubt"),
    ("blocked", "M0-7h20v6H0z", "blocked"),
    ("down", "M0-4h20", "crashed"),
    ("cut", "M0-10h20v12H0z", "partition"),
];
const SYMBOL_WIDTH: u32 = 25;

impl Drawing<'_> {
    /// Explains the symbols that `strip` uses, from `top` down. Returns the bottom edge.
    pub(super) fn legend(&mut self, top: u32, strip: &str) -> u32 {
        let (mut x, mut y) = (MARGIN, top + TEXT_LINE);
        for (class, outline, meaning) in SYMBOLS {
            if !strip.contains(&format!("class=\"{class}\"")) {
                continue;
            }
            let width = SYMBOL_WIDTH + widest(meaning);
            if x + width > self.rows.picture_width() {
                (x, y) = (MARGIN, y + TEXT_LINE);
            }
            self.put(format_args!(
                "<g transform=\"translate({x} {y})\"><path class=\"key {class}\" d=\"{outline}\"/>\
                 <text class=\"aside\" x=\"{SYMBOL_WIDTH}\">{meaning}</text></g>"
            ));
            x += width;
        }
        y + 4
    }
}
