/** Decides whether find, tar, cp or rm has failed: by its exit code, except where that is known to mislead. Pure. */
import type { ChildProcess } from 'node:child_process';

/** Other lines come from the host, such as the dynamic linker's warning about a library in /etc/ld.so.preload. */
const OWN_MESSAGE = /^(find|tar|cp|rm|xargs): /;

/** What the tools say about a file that a writer has changed under them. The next pass sees that change. */
const CHANGED_FILE_MESSAGE = new RegExp(
  [
    ': (No such file or directory|Not a directory|Too many levels of symbolic links)$',
    ': (file changed as we read it|File removed before we read it|File shrank by \\d+ bytes; padding with zeros)$',
    ': Exiting with failure status due to previous errors$',
    ', as it was replaced while being copied$',
  ].join('|'),
);

/** tar exits with 0 if it cannot read or set an access list or an extended attribute, and no listing shows the loss. */
const LOST_ATTRIBUTE_MESSAGE = /^tar: .*(xattr|acl_|\bACL)/i;

/**
 * tar sets an access list on each file. A file system without such lists, as ZFS is by default, has none to lose, since
 * a copy is on the file system of its volume.
 */
const NO_ACL_SUPPORT_MESSAGE = /^tar: \w+: Cannot (set|drop default) POSIX ACLs for file .*: Operation not supported$/;

/** Collects what one program writes to its standard error. */
export class ToolMessages {
  readonly #isLive: boolean;
  #hasMetChanges = false;
  /** The first line of each kind. `own` and `lostAttribute` leave out the lines that are expected. */
  readonly #first: Partial<Record<'own' | 'foreign' | 'lostAttribute', string>> = {};

  constructor(isLive: boolean) {
    this.#isLive = isLive;
  }

  add(line: string): void {
    if (NO_ACL_SUPPORT_MESSAGE.test(line)) return;
    if (!OWN_MESSAGE.test(line)) this.#first.foreign ??= line;
    else if (this.#isLive && CHANGED_FILE_MESSAGE.test(line)) this.#hasMetChanges = true;
    else this.#first[LOST_ATTRIBUTE_MESSAGE.test(line) ? 'lostAttribute' : 'own'] ??= line;
  }

  /** Returns undefined if the program has succeeded. */
  explainFailure(
    program: string,
    { exitCode, signalCode }: Pick<ChildProcess, 'exitCode' | 'signalCode'>,
  ): string | undefined {
    const { own, foreign, lostAttribute } = this.#first;
    if (lostAttribute !== undefined || exitCode === 0) return lostAttribute;
    if (own !== undefined) return own;
    if (exitCode !== null && this.#hasMetChanges) return undefined;
    return `${program} has ended with ${exitCode ?? signalCode}${foreign === undefined ? '' : `: ${foreign}`}`;
  }
}
