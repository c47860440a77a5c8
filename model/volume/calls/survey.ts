/**
 * Calls from a manager to a node that find out which volumes the node has (a survey), and that mark or remove a volume.
 */
import type { CopySuccessor } from '../../../proto/types.js';

export interface VolumeFinding {
  /**
   * The volume has a driver or options, so its data is not in a folder of this node's engine. Managers store this as
   * `Volume.has_driver`; the name `shared` stays because nodes of all versions send it. It is unrelated to the stack
   * file's key `x-shared`, which lets several tasks use one local volume.
   */
  shared: boolean;
  /** Set if the volume is a tmpfs, which also counts as `shared`. */
  tmpfs?: boolean;
  empty: boolean;
  /** The last write to the volume's files, in milliseconds since 1970 by the node's clock. 0 if unknown. */
  modified: number;
  /** Undefined if not all files were scanned. In that case, `modified` may be too early. */
  bytes?: number;
  /** Empty if the volume has no mark. Undefined if the node cannot tell. */
  mark?: string;
  /** Set if the volume says that another copy has replaced it. */
  notice?: CopySuccessor;
  /** The stack in the volume's label. Undefined if there is no such label. */
  stack?: string;
}

export interface SurveyCalls {
  /**
   * Returns those volumes in `names` that exist, or all volumes if `names` is absent.
   * - `marked`: also return the volumes that have a mark, without scanning their files.
   * - `unread`: volumes whose files are not scanned.
   * - `whole`: scan the other volumes completely, instead of for a short time.
   * In the result, `now` is the node's time at the start of the survey.
   */
  'volume-survey': {
    request: { names?: string[]; unread?: string[]; marked?: boolean; whole?: boolean };
    result: { found: [string, VolumeFinding][]; now: number };
  };
  /**
   * Sets a volume's mark, or removes it if `mark` is "". With `replaces`, does so only if that is the current mark.
   * Also sets the volume's notice, or removes it if there is no `notice`. Nodes below level 22 keep no notices. Returns
   * the resulting mark and notice. Throws NOT_FOUND.
   */
  'volume-mark': {
    request: { name: string; mark: string; replaces?: string; notice?: CopySuccessor };
    result: Pick<VolumeFinding, 'mark' | 'notice'>;
  };
  /**
   * Removes a volume, and the containers of exited tasks that mount it. Throws IN_USE, with `keepsContainers` also for
   * those. A missing volume is not an error.
   */
  'volume-remove': { request: { name: string; keepsContainers?: boolean }; result: object };
}
