//! The macros of the generated Rust clients, which are in each release's folder `api`.
//!
//! Each expands to a function that compiles only while an item is as it was released. Nothing calls these functions, so
//! the compiler generates no code for them. Generic parameters follow a semicolon, as in `; [T] where T: Clone`.
//!
//! If a client fails to compile, the change breaks released code. Undo it, and see `tests/compatibility/README.md`.

use std::{
    marker::PhantomData,
    panic::{RefUnwindSafe, UnwindSafe},
};

/// The traits that a type can lose through a change to its private fields.
pub(crate) trait AutoTraits: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe {}

impl<T: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe> AutoTraits for T {}

/// A client's type that implements the released traits. It has no other trait unless `T` has it.
pub(crate) struct Implementer<T>(PhantomData<T>);

/// Checks the exact type of a function, and that a `const fn` is still one.
macro_rules! function {
    (
        $path:expr, $($qualifier:ident)+ ($($name:ident: $input:ty),*) $(-> $output:ty)?
        $(; [$($generics:tt)*] $($bounds:tt)*)?
    ) => {
        const _: () = {
            $($qualifier)+ check<$($($generics)*)?>($($name: $input),*) $(-> $output)? $($($bounds)*)? {
                // A type parameter that was added cannot be inferred here.
                let _ = $path;
                // A call alone would accept another type by coercion.
                let _: fn($($input),*) $(-> $output)? = $path;
                $path($($name),*)
            }
        };
    };
}

/// Checks a call of a function with `impl Trait` in its signature, which no pointer type can express.
macro_rules! callable {
    (
        $path:expr, $($qualifier:ident)+ ($($name:ident: $input:ty),*) $(-> $output:ty)?
        $(; [$($generics:tt)*] $($bounds:tt)*)?
    ) => {
        const _: () = {
            $($qualifier)+ check<$($($generics)*)?>($($name: $input),*) $(-> $output)? $($($bounds)*)? {
                $path($($name),*)
            }
        };
    };
}

/// Checks that the patterns are exhaustive, and that their bindings have the types in brackets.
macro_rules! fields {
    (
        $type:ty, { $($pattern:pat => [$($name:ident: $field:ty),*]),* $(,)? }
        $(; [$($generics:tt)*] $($bounds:tt)*)?
    ) => {
        const _: () = {
            fn check<$($($generics)*)?>(value: $type) $($($bounds)*)? {
                match value {
                    $($pattern => { $(let _: *const $field = &raw const $name;)* })*
                }
            }
        };
    };
}

/// Checks the type of a constant, and that a constant expression can use it.
macro_rules! constant {
    ($path:expr, $type:ty $(; [$($generics:tt)*] $($bounds:tt)*)?) => {
        const _: () = {
            fn check<$($($generics)*)?>() $($($bounds)*)? {
                let value = const { $path };
                let _: *const $type = &raw const value;
            }
        };
    };
}

/// Checks that a type implements the traits.
macro_rules! implements {
    ($type:ty, [$($traits:tt)*] $(; [$($generics:tt)*] $($bounds:tt)*)?) => {
        const _: () = {
            fn check<$($($generics)*)?>(value: $type) -> impl $($traits)* $($($bounds)*)? {
                value
            }
        };
    };
}

/// Checks that an alias or a re-export still names the same type.
macro_rules! same_type {
    ($alias:ty, $type:ty $(; [$($generics:tt)*] $($bounds:tt)*)?) => {
        const _: () = {
            fn check<$($($generics)*)?>(value: *mut $alias) -> *mut $type $($($bounds)*)? {
                value
            }
        };
    };
}

pub(crate) use {callable, constant, fields, function, implements, same_type};
