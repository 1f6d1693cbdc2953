//! What the program takes from outside its requests: the clock, and the timer's interrupts.
//!
//! Each copy has its own clock and timer. So the primary logs what it has read, and the backup uses that instead
//! (Scales, Nelson and Venkitachalam 2010, §2.1).

use std::fmt;

use crate::systems::Timeouts;
use crate::time::Time;

/// The price of a ticket before the first interrupt, in euros.
const FIRST_PRICE: u32 = 10;

/// The time and the price on one ticket, as far as the settings put them there.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Reading {
    millis: Option<u64>,
    price: Option<u32>,
}

/// `52 ms, 12 €`.
impl fmt::Display for Reading {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let time = self.millis.map(|millis| format!("{millis} ms"));
        let price = self.price.map(|price| format!("{price} €"));
        f.write_str(&time.into_iter().chain(price).collect::<Vec<_>>().join(", "))
    }
}

/// The part of a copy's state that does not follow from its requests.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Readings {
    /// One for each ticket, or none if tickets have neither time nor price.
    pub(super) all: Vec<Reading>,
    interrupts: u32,
}

impl Readings {
    /// Takes an interrupt, and returns the new price.
    pub(super) const fn interrupt(&mut self) -> u32 {
        self.interrupts += 1;
        FIRST_PRICE + self.interrupts
    }

    /// Reads this machine's clock and price for the next ticket.
    pub(super) fn read(&mut self, now: Time, settings: &Timeouts) -> Option<Reading> {
        let reading = Reading {
            millis: settings.ticket_time.then_some(now.as_micros() / 1_000),
            price: settings
                .ticket_price
                .then_some(FIRST_PRICE + self.interrupts),
        };
        let reading = (settings.ticket_time || settings.ticket_price).then_some(reading);
        self.all.extend(reading);
        reading
    }

    /// Takes the next ticket's reading from the other copy. Its price tells how many interrupts came before it.
    pub(super) fn replay(&mut self, reading: Reading) -> Reading {
        self.interrupts = reading.price.map_or(0, |price| price - FIRST_PRICE);
        self.all.push(reading);
        reading
    }

    pub(super) fn since(&self, place: usize) -> &[Reading] {
        self.all.get(place..).unwrap_or_default()
    }
}
