//! The rules of `MapReduce` that can be switched off.

use crate::rules::rules;

rules! {
    /// Without it, reducers wait for ever.
    redo_lost_maps REDO_LOST_MAPS
        "the finished maps of a dead worker run again, because their output was on its own disk",
        "MapReduce §3.3";
    /// Without it, words are counted twice.
    ignore_second_completion IGNORE_SECOND_COMPLETION
        "the master records the first completion of a map, and ignores later ones",
        "MapReduce §3.3";
    /// Without it, half a file is visible.
    write_then_rename WRITE_THEN_RENAME
        "a reducer writes a temporary file, and renames it atomically when it is whole",
        "MapReduce §3.3";
    /// Without it, counts are too low.
    reduce_needs_all_maps REDUCE_NEEDS_ALL_MAPS
        "a reducer waits until it has the output of every map",
        "MapReduce §3.1";
    /// Without it, one slow worker delays the job.
    backup_tasks BACKUP_TASKS
        "near the end of a phase, a slow task gets a second attempt on another worker",
        "MapReduce §3.6";
    /// Without it, two reducers can see different runs of one map.
    deterministic_maps DETERMINISTIC_MAPS
        "every run of a map sends each word to the same reducer",
        "MapReduce §3.3";
}
