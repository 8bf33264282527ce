//! The entry point of the embedded player.
use coordinator_web::{
    app::Embed,
    platform::{panic_banner, pending_effects},
};

fn main() {
    panic_banner::show_on_panic();
    pending_effects::flush_on_events();
    #[cfg(in_parts)]
    coordinator_web::platform::chunks::register_programs(|| {
        Box::pin(async { programs().await.ok() })
    });

    yew::Renderer::<Embed>::new().render();
}

/// The player's only chunk. `platform/one_file.rs` names its file.
#[cfg(in_parts)]
#[wasm_split_helpers::wasm_split(programs, fallible)]
fn programs() -> Result<(), wasm_split_helpers::SplitLoaderError> {
    coordinator_web::routes::link::enable_programs();
    Ok(())
}
