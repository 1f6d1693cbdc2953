//! Small tables of names: what a system's states, timers and requests are called.

use std::fmt::Debug;
use std::hash::Hash;

/// Something that has a name in the command language and a meaning for people.
pub trait Named: Copy + Eq + Ord + Hash + Debug + 'static {
    /// All of them, in the order of their table.
    const ALL: &'static [Self];

    /// The name.
    fn name(self) -> &'static str;
    /// What it means, in one sentence without a full stop.
    fn meaning(self) -> &'static str;

    /// The one that goes by a name.
    fn of_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|it| it.name() == name)
    }

    /// Its place in the table.
    fn place(self) -> usize {
        let place = Self::ALL.iter().position(|it| *it == self);
        place.expect("ALL has every value")
    }
}

/// Makes an enumeration out of a table of names and meanings.
macro_rules! named {
    ($(#[$about:meta])* $Name:ident { $($variant:ident $name:literal $meaning:literal;)* }) => {
        $(#[$about])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum $Name {
            $(#[doc = $meaning] $variant,)*
        }

        impl $crate::base::named::Named for $Name {
            const ALL: &'static [Self] = &[$(Self::$variant),*];

            fn name(self) -> &'static str {
                match self {
                    $(Self::$variant => $name,)*
                }
            }

            fn meaning(self) -> &'static str {
                match self {
                    $(Self::$variant => $meaning,)*
                }
            }
        }
    };
}

pub(crate) use named;
