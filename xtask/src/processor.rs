//! Counts the processor time of child processes for each thread, because the gate's steps run on threads side by side.
//!
//! Only Linux is measured. A child's time includes that of all descendants for which it has waited.

use std::cell::Cell;
use std::io::{self, Read};
use std::process::{Child, Command, ExitStatus, Output, Stdio};
use std::time::Duration;
use std::{fs, thread};

/// The unit of the times in `/proc`.
const TICK: Duration = Duration::from_millis(10);

thread_local! {
    static USED: Cell<Duration> = const { Cell::new(Duration::ZERO) };
}

/// Does some work, and returns the processor time of the children for which it has called [`wait`] or [`output`].
pub fn measure<T>(work: impl FnOnce() -> T) -> (T, Option<Duration>) {
    let before = USED.get();
    let result = work();
    let used = USED.get().saturating_sub(before);
    (result, cfg!(target_os = "linux").then_some(used))
}

/// Like [`Child::wait`], and counts the child's time for this thread.
pub fn wait(child: &mut Child) -> io::Result<ExitStatus> {
    // Linux keeps the times of an ended process only until its parent has waited for it.
    while let Some((has_ended, time)) = look_at(child) {
        if has_ended {
            USED.set(USED.get() + time);
            break;
        }
        thread::sleep(TICK);
    }
    child.wait()
}

/// Like [`Command::output`], and counts the child's time for this thread.
pub fn output(command: &mut Command) -> io::Result<Output> {
    let command = command.stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn()?;
    // The child would block on a full pipe, so both are read at once.
    let errors = child.stderr.take();
    let errors = thread::spawn(move || read_all(errors));
    let stdout = read_all(child.stdout.take())?;
    Ok(Output {
        status: wait(&mut child)?,
        stdout,
        stderr: errors.join().expect("reading returns its errors")?,
    })
}

fn read_all(pipe: Option<impl Read>) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    if let Some(mut pipe) = pipe {
        pipe.read_to_end(&mut bytes)?;
    }
    Ok(bytes)
}

/// Whether the child has ended, and its time so far. `man proc_pid_stat` describes the fields.
fn look_at(child: &Child) -> Option<(bool, Duration)> {
    let stat = fs::read_to_string(format!("/proc/{}/stat", child.id())).ok()?;
    // The program's name stands in brackets, and may contain spaces.
    let fields: Vec<_> = stat.rsplit_once(") ")?.1.split(' ').collect();
    // These four are `utime`, `stime`, `cutime` and `cstime`.
    let times = fields.get(11..15)?.iter();
    let ticks: Option<u32> = times.map(|ticks| ticks.parse::<u32>().ok()).sum();
    Some((fields[0] == "Z", TICK * ticks?))
}

#[cfg(test)]
#[cfg(target_os = "linux")]
mod tests {
    use super::*;

    fn time_of(script: &str) -> Duration {
        let (_, time) = measure(|| output(Command::new("sh").args(["-c", script])).unwrap());
        time.unwrap()
    }

    #[test]
    fn a_thread_counts_its_own_descendants_and_no_others() {
        // The kernel ends the subshell after one second of processor time, which it only samples on a busy machine.
        let busy = || time_of("(ulimit -c 0; ulimit -t 1; while :; do :; done); true");
        let ((), idle) = measure(|| {
            let busy = thread::spawn(busy);
            time_of("sleep 1");
            let busy = busy.join().unwrap();
            assert!((500..1500).contains(&busy.as_millis()), "{busy:?}");
        });
        assert!(idle.unwrap() < Duration::from_millis(500), "{idle:?}");
    }
}
