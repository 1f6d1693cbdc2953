// The errors that a program can meet, and the lines that they come from.

/** The address of the reader's program in a stack trace, once it is loaded. */
export const programFile = { url: "" };

/** ZooKeeper's refusal of a call. */
export class KeeperError extends Error {
  #call;

  /**
   * @param {string} code
   * @param {string} why
   * @param {{ line?: number, id?: number }} call
   */
  constructor(code, why, { line, id }) {
    super(why);
    this.name = this.code = code;
    this.line = line;
    this.#call = id;
  }

  /** The error as a symptom, in a traced run. */
  get symptom() {
    return this.#call === undefined ? undefined : { refused: this.#call };
  }
}

/**
 * Whether an error says nothing about the call itself, so that calling again may help.
 * @param {unknown} error
 */
export const isTransient = (error) => ["CONNECTIONLOSS", "SESSIONEXPIRED", "SESSIONMOVED"].includes(Object(error).code);

/**
 * The innermost line of the reader's program in an error's stack.
 * @param {unknown} error
 */
export function lineOf(error) {
  if (error instanceof KeeperError) return error.line;
  const frames = String(Object(error).stack).replace(String(Object(error).message), "");
  return Number(frames.split(`${programFile.url}:`)[1]?.split(":")[0]) || undefined;
}
