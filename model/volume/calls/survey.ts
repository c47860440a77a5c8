/** What a node has under the name of a volume. */
export interface VolumeFinding {
  /**
   * It has a driver or options, so its data is not in a folder of this node's engine. Unrelated to `x-shared`: nodes of
   * all versions send `Volume.has_driver` under this name.
   */
  shared: boolean;
  empty: boolean;
  /** The last write to its files, in milliseconds since 1970 by the node's clock. 0: unknown. */
  modified: number;
  /** Undefined: unknown, since not all files were read. Then `modified` may be too early. */
  bytes?: number;
  /** See marks.ts. "": it has none. Undefined: the node cannot tell. */
  mark?: string;
  /** The stack in its label. Undefined: it has none, or the node is older. */
  stack?: string;
}

export interface SurveyCalls {
  /**
   * Returns those of the volumes that exist, by name. Without `names`: all. `marked`: also those that have a mark. The
   * files of these and of `unread` are not read. Others are read for a short time, or with `whole` to the end.
   * `now`: the node's clock when it began.
   */
  'volume-survey': {
    request: { names?: string[]; unread?: string[]; marked?: boolean; whole?: boolean };
    result: { found: [string, VolumeFinding][]; now?: number };
  };
  /**
   * Gives a volume this mark, or with "" none. With `replaces`, only if that is its present one. Returns the mark that it
   * has afterwards, as in a finding. Throws NOT_FOUND.
   */
  'volume-mark': { request: { name: string; mark: string; replaces?: string }; result: { mark?: string } };
  /**
   * Removes a volume, and the containers of ended tasks that have it. Throws IN_USE. One that is missing is no error.
   */
  'volume-remove': { request: { name: string }; result: object };
}
