//! Exports a run as a standalone HTML file that includes the player's wasm module.

use gloo_file::{Blob, futures::read_as_data_url};
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;
use web_sys::{CssStyleSheet, Response};

/// The start of the file name of the player's chunk for programs. The rest is a hash and the
/// extension.
const PROGRAMS: &str = "split_programs-";

/// The parts of a standalone page that are the same for every run. Code is held as `data:` URLs.
pub(crate) struct Player {
    script: String,
    program: String,
    programs: String,
    style: String,
}

impl Player {
    /// Downloads the player. Returns `None` if an asset cannot be fetched.
    pub(crate) async fn load() -> Option<Self> {
        Some(Self {
            script: data_url("embed.js", "text/javascript").await?,
            program: data_url("embed_bg.wasm", "application/wasm").await?,
            programs: programs_url().await?,
            style: style()?,
        })
    }

    /// Returns the size of the page for `address`, rounded up to a tenth of a megabyte.
    pub(crate) fn size(&self, address: &str) -> String {
        let parts = [&self.script, &self.program, &self.programs, &self.style];
        let bytes = parts.map(String::len).iter().sum::<usize>() + address.len();
        let tenths = bytes.div_ceil(100_000);
        format!("{}.{} MB", tenths / 10, tenths % 10)
    }
}

/// Builds a standalone page for `address`, such as `#/embed/x5`, whose links lead to the site at
/// `folder`.
pub(crate) fn one_file(player: &Player, address: &str, title: &str, folder: &str) -> String {
    let Player { script, program, programs, style } = player;
    let [address, title, folder] = [address, title, folder].map(escaped);
    format!(
        r#"<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="content-security-policy" content="default-src 'none'; script-src 'unsafe-inline' 'wasm-unsafe-eval' data:; connect-src data:; style-src 'unsafe-inline'; img-src data:">
<meta name="viewport" content="width=device-width, initial-scale=1">
<base href="{folder}">
<title>{title}</title>
<style>{style}</style>
</head>
<body data-run="{address}">
<noscript>Enable JavaScript to play this run.</noscript>
<script type="module">
import start from "{script}";
// The player fetches its chunk from the site, but this file has a copy.
const fetchFile = fetch;
window.fetch = (url, options) => fetchFile(String(url).includes("/{PROGRAMS}") ? "{programs}" : url, options);
if (!location.hash) location.hash = document.body.dataset.run;
await start({{ module_or_path: "{program}" }});
</script>
</body>
</html>
"#
    )
}

/// Returns the chunk that the player's script names as a `data:` URL, or an empty string if this
/// build has no chunks.
async fn programs_url() -> Option<String> {
    let script = JsFuture::from(fetch("embed.js").await?.text().ok()?).await.ok()?.as_string()?;
    let Some((_, rest)) = script.split_once(PROGRAMS) else { return Some(String::new()) };

    let (hash, _) = rest.split_once('.')?;
    data_url(&format!("{PROGRAMS}{hash}.wasm"), "application/wasm").await
}

async fn fetch(name: &str) -> Option<Response> {
    let url = format!("{name}?{}", super::page::worker_build());
    let answer = JsFuture::from(web_sys::window()?.fetch_with_str(&url)).await.ok()?;
    answer.dyn_into().ok().filter(Response::ok)
}

/// Fetches a file as a `data:` URL with the MIME type `kind`. The type is explicit because some
/// hosts serve scripts with a type that browsers reject.
async fn data_url(name: &str, kind: &str) -> Option<String> {
    let answer = fetch(name).await?;
    let content: web_sys::Blob = JsFuture::from(answer.blob().ok()?).await.ok()?.dyn_into().ok()?;
    let url = read_as_data_url(&Blob::from(content)).await.ok()?;
    let (_, content) = url.split_once(',')?;
    Some(format!("data:{kind};base64,{content}"))
}

/// Returns all CSS rules of this page.
pub(crate) fn style() -> Option<String> {
    let sheets = web_sys::window()?.document()?.style_sheets();
    let mut style = String::new();
    for place in 0..sheets.length() {
        let sheet: CssStyleSheet = sheets.get(place)?.dyn_into().ok()?;
        let rules = sheet.css_rules().ok()?;
        for rule in 0..rules.length() {
            style.push_str(&rules.get(rule)?.css_text());
        }
    }
    Some(style)
}

/// Escapes text for an HTML attribute.
pub(crate) fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('"', "&quot;").replace('<', "&lt;")
}
