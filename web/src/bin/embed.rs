//! Mounts the run that another page shows in a frame.
fn main() {
    coordinator_web::dom::panic_banner::show_on_panic();
    coordinator_web::dom::pending_effects::flush_on_events();
    yew::Renderer::<coordinator_web::embed::Embed>::new().render();
}
