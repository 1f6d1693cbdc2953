// The calendar of a run.

/** What `Date.now()` and the times of znodes show when a run begins. */
export const EPOCH = Date.UTC(2030, 0, 1);
