//! Runs seeds on all cores, and hands their outcomes on in the order of the seeds.

use std::collections::BTreeMap;
use std::sync::Mutex;

use super::Outcome;
use super::seeds::Seeds;

/// What the threads share. Places are those of [`Seeds::nth`].
struct Line<F> {
    /// The next seed to run.
    next: u64,
    /// No seed is run from here on.
    end: u64,
    /// The next outcome to hand on.
    due: u64,
    /// Those that came before their turn.
    early: BTreeMap<u64, Outcome>,
    take: F,
}

/// Runs the seeds from the place `from` on. Unless `keep_going`, the lowest seed that goes wrong is
/// the last whose outcome `take` is given, whatever the number of threads. `after_each` is told of
/// every run as it ends.
pub fn run(
    seeds: &Seeds,
    from: u64,
    run_seed: impl Fn(u64) -> Outcome + Sync,
    keep_going: bool,
    after_each: impl Fn(&Outcome) + Sync,
    take: impl FnMut(u64, Outcome) + Send,
) {
    let line = Mutex::new(Line {
        next: from,
        end: seeds.count(),
        due: from,
        early: BTreeMap::new(),
        take,
    });
    let lock = || {
        line.lock()
            .expect("no thread panics while it holds the line")
    };
    let work = || {
        loop {
            let place = {
                let mut line = lock();
                if line.next >= line.end {
                    return;
                }
                line.next += 1;
                line.next - 1
            };
            let outcome = run_seed(seeds.nth(place));
            after_each(&outcome);
            let mut line = lock();
            if outcome.finding.is_some() && !keep_going {
                // A seed below this one may yet go wrong itself.
                line.end = line.end.min(place + 1);
            }
            line.early.insert(place, outcome);
            line.hand_on(seeds);
        }
    };
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(work);
        }
    });
}

impl<F: FnMut(u64, Outcome)> Line<F> {
    fn hand_on(&mut self, seeds: &Seeds) {
        while self.due < self.end
            && let Some(outcome) = self.early.remove(&self.due)
        {
            (self.take)(seeds.nth(self.due), outcome);
            self.due += 1;
        }
    }
}
