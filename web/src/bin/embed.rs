//! The entry point of the embedded player.
fn main() {
    coordinator_web::platform::panic_banner::show_on_panic();
    coordinator_web::platform::pending_effects::flush_on_events();
    yew::Renderer::<coordinator_web::app::Embed>::new().render();
}
