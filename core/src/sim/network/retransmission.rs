//! What loss does to a packet that its sender repeats, as TCP does.

use crate::random::Bits;
use crate::time::Duration;

/// How often a packet is repeated before it counts as lost.
const MAX_REPEATS: u32 = 6;

/// How much later the packet arrives, or `None` if the link loses every repeat, too. The first repeat follows after
/// `timeout`, and each further one after twice the wait before it.
///
/// One draw decides all attempts: the first `n` are lost if it lies below the `n`th power of the loss rate.
pub(super) fn delay(draw: Bits, loss_ppm: u32, timeout: Duration) -> Option<Duration> {
    let mut chance = u64::from(loss_ppm);
    for lost in 0..=MAX_REPEATS {
        if !draw.chance(chance as u32) {
            return Some(timeout * ((1 << lost) - 1));
        }
        chance = chance * u64::from(loss_ppm) / 1_000_000;
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_repeat_is_lost_as_often_as_the_first_packet() {
        let count = |loss_ppm, millis: Option<u64>| {
            let draws = (0..128).map(|part| Bits((2 * part + 1) << 56));
            let delays = draws.map(|draw| delay(draw, loss_ppm, Duration::from_millis(10)));
            delays
                .filter(|delay| *delay == millis.map(Duration::from_millis))
                .count()
        };
        let at_half =
            [Some(0), Some(10), Some(30), Some(630), None].map(|millis| count(500_000, millis));
        assert_eq!(at_half, [64, 32, 16, 1, 1]);
        assert_eq!((count(0, Some(0)), count(1_000_000, None)), (128, 128));
    }
}
