//! Sets options by id. An unknown id is always an error.

use super::{Draft, Invalid};

impl Draft {
    /// Sets an option by its id.
    ///
    /// # Panics
    /// If the option is unknown or the value is invalid. Use [`Draft::set_option`] for ids and
    /// values that come from input.
    #[must_use]
    pub fn with_option(mut self, id: &str, value: u8) -> Self {
        if let Err(unknown) = self.set_option(id, value) {
            panic!("{unknown}");
        }
        self
    }

    /// Sets an option by its id, or returns an error if the id or value is invalid.
    pub fn set_option(&mut self, id: &str, value: u8) -> Result<(), Invalid> {
        let info = self.info();
        let Some(place) = info.option(id) else {
            return Err(Invalid::UnknownOption { protocol: info.name, id: id.into() });
        };
        let option = &info.options[place];
        if !option.kind.admits(value) {
            return Err(Invalid::Option { protocol: info.name, option: option.id, value });
        }
        self.options.set(place, value);
        Ok(())
    }
}
