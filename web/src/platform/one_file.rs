//! Exports a run as a standalone HTML file that includes the player's wasm module.

use gloo_file::{Blob, futures::read_as_data_url};
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;
use web_sys::{CssStyleSheet, Response};

/// The file of a page that shows `address`, such as `#/embed/x5`. `folder` is the address of the playground, to which
/// its links lead. Absent if the browser does not get the parts.
pub async fn one_file(address: &str, title: &str, folder: &str) -> Option<String> {
    let script = data_url("embed.js", "text/javascript").await?;
    let program = data_url("embed_bg.wasm", "application/wasm").await?;
    let style = style()?;
    let [address, title, folder] = [address, title, folder].map(escaped);
    Some(format!(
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
<noscript>This run plays in a browser with JavaScript.</noscript>
<script type="module">
import start from "{script}";
if (!location.hash) location.hash = document.body.dataset.run;
await start({{ module_or_path: "{program}" }});
</script>
</body>
</html>
"#
    ))
}

/// A file beside this page, as an address that holds it. Its kind is given, since hosts call a script by several names,
/// and a browser takes only some of them for a program.
async fn data_url(name: &str, kind: &str) -> Option<String> {
    let answer = JsFuture::from(web_sys::window()?.fetch_with_str(name)).await.ok()?;
    let answer: Response = answer.dyn_into().ok().filter(Response::ok)?;
    let content: web_sys::Blob = JsFuture::from(answer.blob().ok()?).await.ok()?.dyn_into().ok()?;
    let url = read_as_data_url(&Blob::from(content)).await.ok()?;
    let (_, content) = url.split_once(',')?;
    Some(format!("data:{kind};base64,{content}"))
}

/// Every rule of this page.
pub fn style() -> Option<String> {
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

/// A text as the value of an attribute.
pub fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('"', "&quot;").replace('<', "&lt;")
}
